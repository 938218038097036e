#pragma once

namespace CLI {
class App;
}

namespace bookstore::cli {

// Adds `cluster` and its subcommands to bookstorectl. `exit_code` must outlive parsing.
void add_cluster(CLI::App& app, int& exit_code);

}  // namespace bookstore::cli

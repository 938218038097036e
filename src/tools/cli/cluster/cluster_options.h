#pragma once

namespace CLI {
class App;
}

namespace bookstore::cli {

// Adds `cluster` and its commands; `exit_code` outlives the parse.
void add_cluster(CLI::App& app, int& exit_code);

}  // namespace bookstore::cli

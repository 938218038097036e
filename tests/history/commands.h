#pragma once

namespace CLI {
class App;
}

namespace bookstore::history {

// Adds the `record-history` and `check-history` subcommands to `./bookstore chaos`. They store
// their result in `exit_code`, which must outlive `chaos`.
void add_history_commands(CLI::App& chaos, int& exit_code);

}  // namespace bookstore::history

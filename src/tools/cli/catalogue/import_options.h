#pragma once

#include <memory>

namespace CLI {
class App;
}

namespace bookstore::cli {

// `./bookstore import`: its options and its help. Sets the exit code when it has run.
void add_import(CLI::App& app, const std::shared_ptr<int>& exit_code);

}  // namespace bookstore::cli

#pragma once

#include <memory>

namespace CLI {
class App;
}

namespace bookstore::cli {

// Adds the `import` command and its help to `app`. Running the command sets `*exit_code`.
void add_import(CLI::App& app, const std::shared_ptr<int>& exit_code);
// Likewise for the `export` command.
void add_export(CLI::App& app, const std::shared_ptr<int>& exit_code);

}  // namespace bookstore::cli

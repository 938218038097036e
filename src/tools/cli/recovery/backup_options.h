#pragma once

#include <memory>

namespace CLI {
class App;
}

namespace bookstore::cli {

// Add the commands `backup` and `restore`. Running one sets `*exit_code`.
void add_backup(CLI::App& app, const std::shared_ptr<int>& exit_code);
void add_restore(CLI::App& app, const std::shared_ptr<int>& exit_code);

}  // namespace bookstore::cli

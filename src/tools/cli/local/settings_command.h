#pragma once

#include <CLI/CLI.hpp>

namespace bookstore::cli {

// Adds `settings init` and `settings check`, which store their exit code in `exit_code`.
void add_settings(CLI::App& app, int& exit_code);

}  // namespace bookstore::cli

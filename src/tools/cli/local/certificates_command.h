#pragma once

#include <memory>

namespace CLI {
class App;
}

namespace bookstore::cli {

// Adds the `certificates DIR` command, which creates or renews the mutual TLS certificates of a
// multi-host deployment. Running the command sets `*exit_code`.
void add_certificates(CLI::App& app, const std::shared_ptr<int>& exit_code);

}  // namespace bookstore::cli

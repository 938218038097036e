#pragma once

#include <memory>

namespace CLI {
class App;
}

namespace bookstore::cli {

// `certificates DIR`: what the processes of a shop on several machines show one another.
void add_certificates(CLI::App& app, const std::shared_ptr<int>& exit_code);

}  // namespace bookstore::cli

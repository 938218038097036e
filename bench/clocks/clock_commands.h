#pragma once

#include <memory>

namespace CLI {
class App;
}

namespace bookstore::bench {

// Adds the subcommands `clocks`, `clock-pairs` and `checkers` to `bench`. The subcommand that runs
// stores its result in `*exit_code`.
void add_clock_benches(CLI::App& bench, const std::shared_ptr<int>& exit_code);

}  // namespace bookstore::bench

#pragma once

#include <string>
#include <vector>

namespace bookstore::raft_scenarios {

// Scenario is a named list of commands from a scenario file. tests/scenarios/raft/README.md
// describes the commands.
struct Scenario {
  std::string name;
  std::vector<std::pair<int, std::string>> lines;  // Line number and text.
};

std::vector<Scenario> parse_scenarios(const std::string& text);

// Runs `scenario` on a new cluster. Returns "line N: …" for the first failure, or an empty string.
std::string run_scenario(const Scenario& scenario);

}  // namespace bookstore::raft_scenarios

#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

namespace bookstore::raft_conformance {

// Parser for the data-driven test format of etcd-io/raft.
//
// Argument is one of `key`, `key=value` or `key=(a, b)`.
struct Argument {
  std::string key;
  std::vector<std::string> values;
};

// Command is one block of a script: a command line, input lines, "----" and the expected output.
struct Command {
  int line = 0;  // 1-based line number of the command.
  std::string name;
  std::vector<Argument> arguments;
  std::string input;
  std::string expected;  // Each line ends with \n.

  const Argument* find(std::string_view key) const;
  // Returns the value of `key`, or nullopt if it is absent or does not have exactly one value.
  std::optional<std::string> value(std::string_view key) const;
  bool flag(std::string_view key) const { return value(key) == "true"; }
  // Returns the arguments that are bare numbers, in order. For most commands they are node ids.
  std::vector<uint64_t> numbers() const;
};

std::optional<uint64_t> to_number(std::string_view text);

// Parses a script. On a syntax error, the last command has an empty name and the error message as
// its input.
std::vector<Command> parse_script(std::string_view text);

}  // namespace bookstore::raft_conformance

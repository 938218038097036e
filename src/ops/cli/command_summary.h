#pragma once

#include <string>
#include <string_view>

namespace bookstore::cli {

// Returns the one-line summary of a top-level command such as "up", or an empty string if there is
// no such command. The summaries come from tools/help.txt, which `./bookstore --help` prints and
// the build embeds. Thread-safe.
std::string command_summary(std::string_view command);
// Likewise for the name of the command's group, such as "Operate".
std::string command_group(std::string_view command);

}  // namespace bookstore::cli

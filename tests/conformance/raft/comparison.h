#pragma once

#include <string>

namespace bookstore::raft_conformance {

// Helpers for comparing a command's output with the output that an etcd script expects.
//
// Removes the Go library's log lines ("INFO 1 became leader …"), which are implementation-specific.
// Returns "ok\n" if no line remains.
std::string without_log_lines(const std::string& output);
// Returns the last non-empty line, with a newline.
std::string last_line(const std::string& output);

// Returns "line 3: expected …, got …" for the first differing line, or an empty string if the
// outputs are equal.
std::string first_difference(const std::string& expected, const std::string& got);

}  // namespace bookstore::raft_conformance

#pragma once

#include <string>
#include <string_view>

#include "raft/core.h"

namespace bookstore::raft {

// Text forms of Raft types for logs, traces and tests. They match etcd-io/raft's (MsgApp,
// StateLeader), because those names are familiar and the conformance runner compares this output
// with etcd's scripts.
const char* name_of(MessageType type);
const char* name_of(Role role);
// Returns the error message for `result`.
const char* name_of(StepResult result);
std::string name_of(NodeId id);

// Formats term/index, kind and payload, for example: 1/12 EntryNormal "prop"
std::string describe(const Entry& entry);
std::string describe_entries(const std::vector<Entry>& entries);
// Example: Index:4 Term:1 ConfState:…
std::string describe(const Snapshot& snapshot);
std::string describe(const HardState& state);
std::string describe(const SoftState& state);
// Returns one line, followed by indented lines for multiple entries, a snapshot or responses.
std::string describe(const Message& message);
// Returns "Ready MustSync=true:\n…" with every line terminated, or "<empty Ready>".
std::string describe(const Ready& ready);

// Returns `bytes` in double quotes, escaping non-printable bytes, quotes and backslashes.
std::string quoted(std::string_view bytes);

}  // namespace bookstore::raft

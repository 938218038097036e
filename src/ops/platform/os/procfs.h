#pragma once

#include <sys/types.h>

#include <cstdint>
#include <filesystem>
#include <string>
#include <vector>

namespace bookstore::platform {

// Reads process and socket information from Linux's /proc. All functions are thread-safe.
//
// Returns the IDs of all visible processes.
std::vector<pid_t> all_processes();

// These return an empty value if the process has exited or access is denied.
std::string name_of_process(pid_t pid);            // such as "postgres"; at most 15 characters
std::vector<std::string> arguments_of(pid_t pid);  // command line, or the title it has set
std::filesystem::path working_directory_of(pid_t pid);
std::string user_of_process(pid_t pid);  // the name, or the ID of a user without one

// Describes the process that listens on TCP `port`, such as "nginx (process 77)". Returns "" if
// there is none or it is not visible.
std::string describe_listener(uint16_t port);

// Returns the inodes of the sockets that a process has open, or none if access is denied.
std::vector<uint64_t> socket_inodes_of(pid_t pid);

// Returns `pid` followed by all of its descendants.
std::vector<pid_t> with_descendants(pid_t pid);

struct MemoryUse {
  uint64_t bytes = 0;
  bool proportional = true;  // if false, `bytes` is an upper bound
};
// Returns the proportional set size (PSS) of a process and its descendants. Reading that of a
// non-dumpable process, such as a service, takes CAP_SYS_PTRACE. Without it, such a process counts
// with its resident set size (RSS), which includes shared pages in full.
MemoryUse memory_use(pid_t pid);

// Returns the CPU time of a process and its descendants, including those already reaped.
uint64_t cpu_time_ms(pid_t pid);

// Return the CPU time and PSS of the calling process, without descendants.
uint64_t own_cpu_time_ms();
uint64_t own_memory_bytes();

}  // namespace bookstore::platform

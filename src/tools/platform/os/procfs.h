#pragma once

#include <sys/types.h>

#include <cstdint>
#include <filesystem>
#include <string>
#include <vector>

namespace bookstore::platform {

std::vector<pid_t> all_processes();

// Each is empty for a process that is gone, or that we may not look at.
std::string name_of_process(pid_t pid);            // "postgres", 15 characters at most
std::vector<std::string> arguments_of(pid_t pid);  // as it was started, or as it calls itself since
std::filesystem::path folder_of(pid_t pid);        // where it works

// Who listens on this TCP port of the machine: "nginx (process 77)". Empty when nobody does, or
// nobody whose process we may look at.
std::string listener_on(uint16_t port);

// Which of these processes has the TCP connection from local port `from` to port `to`; -1: none.
pid_t who_connects(uint16_t from, uint16_t to, const std::vector<pid_t>& among);

// A process and all that it has started, itself first.
std::vector<pid_t> with_descendants(pid_t pid);

// The memory that is to be blamed on a process and all its descendants: each shared page counts
// by its share (PSS). 0 for what we may not look at.
uint64_t proportional_memory(pid_t pid);

// The CPU time of a process, its descendants and those of them that have ended.
uint64_t cpu_time_ms(pid_t pid);

// Of this process alone.
uint64_t own_cpu_time_ms();
uint64_t own_memory_bytes();

}  // namespace bookstore::platform

#pragma once

#include <filesystem>
#include <string>

#include "absl/status/statusor.h"
#include "base/clock.h"
#include "base/deadline.h"

extern "C" {
struct pg_conn;
}

namespace bookstore::postgres {

// Makes this process use the first line of `path` as the password of every connection string that
// has none. The file is read again for each new connection, so the password can change without a
// restart. Returns an error if the file is unreadable or empty. Thread-safe.
absl::Status use_password_file(const std::filesystem::path& path);

// Returns INVALID_ARGUMENT if `conninfo` is malformed. The message does not quote it, whereas
// libpq's errors would contain the password or a part of it.
absl::Status check_conninfo(const std::string& conninfo);

// Returns true if `conninfo`, a libpq connection string, lists more than one host, that is, a
// primary and its standbys.
bool has_multiple_hosts(const std::string& conninfo);

// Returns the value that `conninfo` gives the libpq option `keyword`, or "".
std::string option_of(const std::string& conninfo, const std::string& keyword);
// Returns `conninfo` with that option set to `value`.
std::string with_option(const std::string& conninfo, const std::string& keyword,
                        const std::string& value);

// A connection string without its password, for the command line of another program, which every
// user can read.
struct SplitConninfo {
  std::string conninfo;
  std::string password;  // from `conninfo` or use_password_file(); empty if there is none
};
SplitConninfo split_password(const std::string& conninfo);

// Connects to the current primary. The caller owns the returned connection and frees it with
// PQfinish(). Returns UNAVAILABLE, with each server's error, if no primary is reachable before
// `deadline`, or the error of check_conninfo(). The deadline also covers DNS. Thread-safe.
//
// All hosts in `conninfo` are tried in parallel, because a host that is down may not respond at all
// and would use up the deadline. Once one accepts writes, the others get 100 ms more. If two accept
// writes, the one with the higher WAL timeline (a number that each promotion increases) wins: the
// other is a former primary that lacks recent orders and would sell the same stock again. This
// process rejects it from then on, even while the newer primary is unavailable.
absl::StatusOr<pg_conn*> connect_to_primary(const std::string& conninfo, const base::Clock& clock,
                                            base::Deadline deadline);

// Logs in and out. The result is kUnknown if the server asks for no password, or if the login fails
// for another reason. Thread-safe.
enum class PasswordTest { kAccepted, kRejected, kUnknown };
PasswordTest test_password(const std::string& conninfo, const base::Clock& clock,
                           base::Deadline deadline);

// Return a libpq error message, which may span lines and contains no password, as a single line.
std::string one_line(const char* message);
std::string connection_message(const pg_conn* connection);

}  // namespace bookstore::postgres

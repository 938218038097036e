#pragma once

#include <string>

namespace bookstore::cli {

// Appends an entry for a command that changes state without using the admin API to the audit log in
// `database` (a libpq connection string). Call it when the command has finished. The actor is the
// OS user. `action` has the form "noun.verb", such as "keys.rotate". `target` identifies what was
// changed and must not contain personal data or secrets.
//
// Blocks for up to 3 s. If the entry cannot be written, prints it in a warning on stderr, because
// recovery commands must also work without the database.
void record_command(const std::string& database, const std::string& action,
                    const std::string& target, bool succeeded);

// Returns the actor of this process's audit entries: "user:" and the name of the OS user.
std::string command_actor();

}  // namespace bookstore::cli

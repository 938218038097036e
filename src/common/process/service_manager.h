#pragma once

#include <string_view>

namespace bookstore::process {

// Sends `state`, such as "READY=1" or "STATUS=…", to the service manager, using the datagram
// protocol of sd_notify(3). Does nothing unless NOTIFY_SOCKET is set. Blocks for 5 s at most, and
// logs a warning if the message cannot be sent. Thread-safe.
void notify_service_manager(std::string_view state);

}  // namespace bookstore::process

#pragma once

#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "absl/status/status.h"
#include "base/clock.h"
#include "base/deadline.h"
#include "base/random.h"
#include "process/options.h"
#include "process/readiness.h"
#include "telemetry/metrics.h"

namespace bookstore::process {

// Common runtime of every service in apps/: options, logging, signals, the metrics listener and
// graceful shutdown. Typical use:
//
//   Process process(program, argc, argv);
//   if (const auto exit_code = process.parse()) return *exit_code;
//   … construct the service from process.options() …
//   if (const auto status = process.start(); !status.ok()) return process.fail(status);
//   const auto port = server.start();
//   if (!port.ok()) return process.fail(port.status());
//   process.set_ready(true);
//   return process.run_until_stopped([&](base::Deadline deadline) { server.shutdown(deadline); });
//
// Every option is a flag `--name`, a key in the `--config` file (TOML or INI) and an environment
// variable BOOKSTORE_NAME, in that order of precedence. parse() validates all options before any
// thread starts.
//
// Use it from the main thread only. set_ready(), stop(), readiness() and metrics() are thread-safe.
class Process {
 public:
  // Blocks SIGTERM and SIGINT in this thread and all threads that it starts, ignores SIGPIPE and
  // SIGHUP, and raises the open-file limit to the hard limit. `program` must declare the options
  // that this class, TransportOptions and PolicyOptions read.
  Process(Program program, int argc, const char* const* argv);
  ~Process();
  Process(const Process&) = delete;
  Process& operator=(const Process&) = delete;

  // Parses the options, disables core dumps and initialises logging, the gRPC transport (TLS or
  // plaintext) and the failure policy (deadlines, retries and circuit breakers of outgoing calls).
  // Returns nullopt on success. Otherwise returns the exit code: 0 after --help or --version, 2 for
  // an invalid option, 1 for an unusable transport configuration or failure policy. Errors are
  // printed to stderr.
  std::optional<int> parse();

  const Options& options() const;  // has the values after parse()
  std::string listen() const;      // value of --listen
  base::Clock& clock();
  base::Random& random();
  telemetry::Registry& metrics();
  Readiness& readiness();
  // Sets the readiness check "process", and reports it to systemd if NOTIFY_SOCKET is set.
  void set_ready(bool ready, std::string reason = "");

  // Starts the metrics listener, if configured. Returns ALREADY_EXISTS if its port is in use, or
  // another error of http::Server::start().
  absl::Status start();
  // Calls `attempt` on this thread, with pauses of at most 1 s and without a time limit, until it
  // succeeds. Meanwhile the readiness check `check_name` reports the latest error, which is also
  // logged. Returns false if SIGTERM or SIGINT arrives first; main() should then return 0.
  // Call it after start(). `attempt` must return within a few seconds.
  bool wait_until(std::string check_name, const std::function<absl::Status()>& attempt);
  // Prints the message of `status` to stderr, stops the metrics listener and returns 1.
  int fail(const absl::Status& status);
  // Requests a shutdown as SIGTERM does and returns at once. run_until_stopped() then logs
  // `reason`, which must not be empty, and returns 1. Thread-safe.
  void stop(std::string reason);
  // Blocks until SIGTERM, SIGINT or stop(). Then marks the process not ready and calls `stopping`,
  // if given. After a signal, it waits for --shutdown-delay or a second signal while the servers
  // keep running. Finally calls `drain` with a deadline of 10 s, which `drain` itself must honour.
  // Both callbacks run on this thread. Returns the exit code: 0 after a signal, 1 after stop(). A
  // signal during the drain kills the process.
  int run_until_stopped(const std::function<void(base::Deadline)>& drain,
                        const std::function<void()>& stopping = nullptr);

 private:
  class Impl;
  const std::unique_ptr<Impl> impl_;
};

// Sends `state`, such as "READY=1" or "STATUS=…", to the service manager, using the datagram
// protocol of sd_notify(3). Does nothing unless NOTIFY_SOCKET is set. Blocks for 5 s at most, and
// logs a warning if the message cannot be sent. Thread-safe.
void notify_service_manager(std::string_view state);

}  // namespace bookstore::process

#pragma once

#include <sys/types.h>

#include <filesystem>
#include <functional>
#include <string>
#include <vector>

#include "absl/status/statusor.h"
#include "platform/state/endpoints.h"
#include "platform/state/install_paths.h"

namespace bookstore::platform {

class Playground;

inline constexpr char kPrivateDatabase[] = "private";

// What `up` was told.
struct PlatformOptions {
  std::filesystem::path state = default_state_folder();
  uint16_t http_port = 8080;
  int orchestrators = 1;                 // at http_port and those that follow
  int executors = 0;                     // 0: as many as the state folder has; a new one gets three
  int checkers = 1;                      // of verification and fraud detection, each
  std::string database;                  // a URL or kPrivateDatabase; empty: as in the last run
  std::filesystem::path model;           // a sentence-transformers folder
  bool own_model = false;                // the user's, not the pinned one
  std::string precision = "fp32";        // of the model's layers, or int8
  std::filesystem::path previous_model;  // answers until `model` has every vector; empty: none
  bool default_state = true;             // the first platform of a machine takes the default ports
  bool tls = false;  // between the processes, with certificates of the state folder
  std::vector<std::string> allowed_origins = {"*"};
  std::vector<std::string> trusted_proxies;  // beside this machine's own
  std::filesystem::path failure_policy;      // empty: as in the last run
  pid_t owner = 0;    // the platform stops when this process ends; 0: nobody's
  bool play = false;  // its operators may break it
  // With `play`: opens a door to the playground before the orchestrators start, and says what they
  // are told of it (their --play). Closed by its owner before stop().
  std::function<absl::StatusOr<std::string>(Playground&, const Endpoints&)> open_play;
};

// The URL of the operator's own PostgreSQL; empty: a private one. A plain `up` after a power cut
// must not put a new database under executors that hold the orders of another.
std::string outside_database(const PlatformOptions& options, const Endpoints& last);

// Those that hold for one run and that a shop would miss, as they are typed: "--checkers 2".
std::vector<std::string> options_of_one_run(const PlatformOptions& options);

// Those of the last run that are not given now, with any value.
std::vector<std::string> options_left_out(const PlatformOptions& options, const Endpoints& last);

}  // namespace bookstore::platform

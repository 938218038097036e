#pragma once

#include <sys/types.h>

#include <filesystem>
#include <string>
#include <vector>

#include "absl/status/statusor.h"
#include "base/clock.h"
#include "platform/os/fd.h"
#include "platform/service_specs.h"

namespace bookstore::platform {

// Reserves the TCP address HOST:PORT for `user` while the returned sockets are open. Only that user
// can bind it, by setting SO_REUSEPORT (socket(7)). The sockets do not listen, so connections are
// refused while no server does. `localhost` means both loopback addresses, as for http::Server.
// Returns AlreadyExists if the address is in use or reserved, even by `user`, and another error if
// it cannot be bound.
absl::StatusOr<std::vector<Fd>> reserve_address(const std::string& address, uid_t user);

// Returns the user as which root runs PostgreSQL: `postgres`, or on a host without that account
// `bookstore-postgres`, which is created on first use. Not thread-safe.
absl::StatusOr<User> ensure_database_user();

// Restricts the privileges of the services that `up` starts (docs/adr/0064). It holds descriptors
// for them, so it must outlive the supervisor. Not thread-safe.
class Isolation {
 public:
  // `runtime` is the path of the platform's RuntimeFolder. `clock` must outlive this object.
  Isolation(StateDir state, std::filesystem::path runtime, const base::Clock& clock);

  // Returns the group of the service users. It is an error if the platform does not run as root.
  const absl::StatusOr<gid_t>& group() const { return group_; }

  // Returns the service's private subfolder of the runtime folder, which confine() creates.
  std::filesystem::path folder_of(const ServiceInstance& service, const Endpoints& endpoints) const;

  // Changes the complete `spec` so that the service cannot gain privileges, and reserves its HTTP
  // ports. Under root, also makes the service run as its own user, which becomes the owner of its
  // data folder and of the secrets that `spec` names. If that user cannot access something that the
  // service needs, the service runs as root and warning() gives the reason.
  absl::Status confine(const ServiceInstance& service, const Endpoints& endpoints,
                       ServiceSpec& spec);

  // Lists the services that run as root, with the reason. Returns "" if there are none.
  std::string warning() const;

 private:
  absl::Status run_as_own_user(const ServiceInstance& service, const Endpoints& endpoints,
                               ServiceSpec& spec);
  absl::Status make_reachable(const User& user, std::string& path, std::vector<int>& inherited);
  absl::Status reserve_ports(const ServiceInstance& service, SubprocessSpec& child);

  const StateDir state_;
  const std::filesystem::path runtime_;
  const base::Clock& clock_;
  const absl::StatusOr<gid_t> group_;
  std::vector<Fd> held_;                    // reserved ports, and paths that services inherit
  std::vector<std::string> root_services_;  // names
  absl::Status root_reason_;                // of the first of them
};

}  // namespace bookstore::platform

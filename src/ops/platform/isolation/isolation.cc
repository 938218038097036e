#include "platform/isolation/isolation.h"

#include <fcntl.h>
#include <grp.h>
#include <linux/capability.h>
#include <netdb.h>
#include <sys/prctl.h>
#include <sys/socket.h>
#include <sys/stat.h>
#include <sys/syscall.h>

#include <algorithm>
#include <functional>
#include <string>
#include <thread>

#include "absl/cleanup/cleanup.h"
#include "absl/status/status.h"
#include "absl/status/statusor.h"
#include "absl/strings/ascii.h"
#include "absl/strings/str_cat.h"
#include "absl/strings/str_join.h"
#include "base/file.h"
#include "base/status.h"
#include "configuration/option_table.h"
#include "http/address.h"
#include "platform/isolation/ownership.h"
#include "platform/supervisor/subprocess.h"
#include "postgres/connect.h"
#include "postgres/connection.h"

namespace bookstore::platform {
namespace {

// The system users of the services. These functions require root and are not thread-safe.

constexpr char kServiceGroup[] = "bookstore-services";

// Runs `command` unless `exists` returns true. The exit code is ignored, because another platform
// may create the same account concurrently.
absl::Status ensure_account(std::vector<std::string> command, const std::function<bool()>& exists) {
  if (exists()) return absl::OkStatus();
  BOOKSTORE_ASSIGN_OR_RETURN(SubprocessResult finished, run_subprocess({.argv = command}));
  if (exists()) return absl::OkStatus();
  absl::StripAsciiWhitespace(&finished.output);
  return absl::UnavailableError("cannot create " + command.back() + ": " + finished.output);
}

// Returns the group that may connect to the platform's sockets, and creates it if it is missing.
absl::StatusOr<gid_t> ensure_service_group() {
  const group* entry = nullptr;
  BOOKSTORE_RETURN_IF_ERROR(ensure_account({"/usr/sbin/groupadd", "--system", kServiceGroup}, [&] {
    entry = getgrnam(kServiceGroup);
    return entry != nullptr;
  }));
  return entry->gr_gid;
}

// Returns the user `name`, and creates it and its own group if they are missing.
absl::StatusOr<User> ensure_system_user(const std::string& name) {
  BOOKSTORE_RETURN_IF_ERROR(
      ensure_account({"/usr/sbin/useradd", "--system", "--user-group", "--no-create-home",
                      "--home-dir", "/nonexistent", "--shell", "/usr/sbin/nologin", name},
                     [&] { return find_user(name).ok(); }));
  return find_user(name);
}

// Calls `check` on a temporary thread that has the identity of `user`, and returns its result.
// Returns PermissionDenied if this process cannot assume that identity.
absl::Status check_as(const User& user, const std::function<absl::Status()>& check) {
  const int dumpable = prctl(PR_GET_DUMPABLE);
  absl::Status result = absl::PermissionDeniedError("cannot switch to this user");
  std::thread([&] {
    // Unlike their libc wrappers, these system calls change only the calling thread. The saved user
    // ID stays 0, and the real one is kept so that the user cannot signal this process.
    if (syscall(SYS_setgroups, user.groups.size(), user.groups.data()) == 0 &&
        syscall(SYS_setresgid, -1, user.gid, -1) == 0 &&
        syscall(SYS_setresuid, -1, user.uid, -1) == 0)
      result = check();
  }).join();
  prctl(PR_SET_DUMPABLE, dumpable);  // The kernel resets it when any thread changes its user.
  return result;
}

// Returns false with errno set on failure.
bool bind_without_listening(const Fd& socket, const addrinfo& address, uid_t user) {
  const auto set = [&](int option, int value) {
    return setsockopt(socket.get(), SOL_SOCKET, option, &value, sizeof value) == 0;
  };
  // SO_REUSEADDR is needed while connections of an earlier server remain, but would let any user
  // bind the port. The kernel caches it for the port until a socket listens. SO_REUSEPORT is set
  // last, or the bind would succeed although another platform of this user has the port.
  return socket.open() &&
         (user == geteuid() || fchown(socket.get(), user, static_cast<gid_t>(-1)) == 0) &&
         set(SO_REUSEADDR, 1) && bind(socket.get(), address.ai_addr, address.ai_addrlen) == 0 &&
         listen(socket.get(), 0) == 0 && set(SO_REUSEADDR, 0) &&
         shutdown(socket.get(), SHUT_RDWR) == 0 && set(SO_REUSEPORT, 1);
}

}  // namespace

absl::StatusOr<User> ensure_database_user() {
  constexpr char kOwnUser[] = "bookstore-postgres";
  // Once that user exists it owns the data, even if a package adds `postgres` later.
  for (const char* name : {kOwnUser, "postgres"})
    if (auto user = find_user(name); user.ok()) return user;
  auto created = ensure_system_user(kOwnUser);
  if (created.ok()) return created;
  return absl::FailedPreconditionError(absl::StrCat(
      "PostgreSQL cannot run as root, and has no user of its own (", created.status().message(),
      "); create the user ", kOwnUser, ", or run this command without root"));
}

absl::StatusOr<std::vector<Fd>> reserve_address(const std::string& address, uid_t user) {
  const auto parsed = http::parse_address(address);
  const addrinfo hints{.ai_socktype = SOCK_STREAM};
  addrinfo* found = nullptr;
  // Without a host, getaddrinfo() returns both loopback addresses.
  if (!parsed || getaddrinfo(parsed->host == "localhost" ? nullptr : parsed->host.c_str(),
                             std::to_string(parsed->port).c_str(), &hints, &found) != 0)
    return absl::InvalidArgumentError("cannot resolve " + address);
  const absl::Cleanup free_found = [found] { freeaddrinfo(found); };
  std::vector<Fd> sockets;
  for (const addrinfo* each = found; each != nullptr; each = each->ai_next) {
    Fd bound(socket(each->ai_family, SOCK_STREAM | SOCK_CLOEXEC, 0));
    if (bind_without_listening(bound, *each, user))
      sockets.push_back(std::move(bound));
    else if (errno == EADDRINUSE)
      return absl::AlreadyExistsError(
          "another program took " + address +
          " during the start; stop it, or start again (with --http PORT if this is the HTTP port)");
    else if (errno != EAFNOSUPPORT && errno != EADDRNOTAVAIL)
      return base::file_error("cannot listen on", address);
  }
  if (sockets.empty()) return absl::InvalidArgumentError(address + " is not a local address");
  return sockets;
}

namespace {

namespace fs = std::filesystem;

constexpr base::DurationMs kServiceLoginTimeoutMs = 10'000;
constexpr int kFirstUnprivilegedPort = 1'024;

// Prefixes of the variables that services inherit: their options and those of their libraries.
constexpr std::string_view kInheritedVariables[] = {
    "BOOKSTORE_", "PG",    "HOME=",  "GRPC_", "SSL_CERT_", "OPENSSL_", "MALLOC_CONF=", "LD_",
    "ASAN_",      "LSAN_", "UBSAN_", "TSAN_", "GCOV_",     "TZ=",      "OTEL_"};

// libcurl's proxy for Stripe. Only payment inherits it, because its URL can contain a password.
constexpr std::string_view kProxyVariables[] = {"https_proxy", "HTTPS_PROXY", "no_proxy",
                                                "NO_PROXY"};

// Variables of the command-line tools.
constexpr std::string_view kWithheldVariables[] = {"BOOKSTORE_URL", "BOOKSTORE_TOKEN_FILE",
                                                   "BOOKSTORE_CERTIFICATES"};

bool is_withheld(std::string_view variable) {
  for (const auto& option : configuration::option_table())
    if (option.has(configuration::kNotInherited) && process::variable_name(option.name) == variable)
      return true;
  return std::ranges::count(kWithheldVariables, variable) > 0;
}

std::string* find_variable(SubprocessSpec& child, std::string_view name) {
  const auto found = std::ranges::find_if(child.environment, [&](const std::string& entry) {
    return entry.substr(0, entry.find('=')) == name;
  });
  return found == child.environment.end() ? nullptr : &*found;
}

std::string value_of(const std::string* variable) {
  return variable == nullptr ? "" : variable->substr(variable->find('=') + 1);
}

std::string* find_option(SubprocessSpec& child, std::string_view name) {
  const auto found = std::ranges::find(child.argv, name);
  return child.argv.end() - found < 2 ? nullptr : &*std::next(found);
}

void restrict_environment(const ServiceInstance& service, const Endpoints& endpoints,
                          SubprocessSpec& child) {
  child.inherit_environment = false;
  // An unknown variable, such as a misnamed Stripe option, may hold a secret.
  const std::vector<std::string> unknown = configuration::unknown_variables(environ);
  for (char** entry = environ; *entry != nullptr; ++entry) {
    const std::string_view text = *entry, name = text.substr(0, text.find('='));
    if (is_withheld(name) || std::ranges::count(unknown, name) > 0) continue;
    const bool is_owner_password =
        name == "PGPASSWORD" || name == "BOOKSTORE_DATABASE_PASSWORD_FILE";
    if (is_owner_password && !endpoints.service_databases.empty()) continue;
    if (name == "BOOKSTORE_SANDBOX_DATABASE" && service.binary != "payment") continue;
    const bool is_inherited =
        (service.binary == "payment" && std::ranges::count(kProxyVariables, name) > 0) ||
        std::ranges::any_of(kInheritedVariables,
                            [&](auto start) { return text.starts_with(start); });
    if (is_inherited && find_variable(child, name) == nullptr) child.environment.emplace_back(text);
  }
}

// Replaces the owner's secret files with copies in the service's own `folder`. The originals may be
// anywhere, so their owner and mode are left unchanged.
absl::Status copy_secret_files(const fs::path& folder, SubprocessSpec& child) {
  for (const auto& option : configuration::option_table()) {
    std::string* const path = find_option(child, absl::StrCat("--", option.name));
    if (path == nullptr || !option.has(configuration::kPrivateCopy)) continue;
    BOOKSTORE_ASSIGN_OR_RETURN(const std::string secret, base::read_file(*path));
    *path = folder / option.name;
    BOOKSTORE_RETURN_IF_ERROR(base::write_file(*path, secret, {.mode = 0600, .durable = false}));
  }
  return absl::OkStatus();
}

// Returns an error unless the calling thread can read `path` and, for a folder, the files in it.
absl::Status check_readable(const fs::path& path) {
  if (!Fd(open(path.c_str(), O_RDONLY | O_CLOEXEC)).open())
    return base::file_error("cannot read", path);
  std::error_code error;
  for (fs::recursive_directory_iterator entry(path, error), end; !error && entry != end;
       entry.increment(error)) {
    if (!Fd(open(entry->path().c_str(), O_RDONLY | O_CLOEXEC)).open() && errno == EACCES)
      return base::file_error("cannot read", entry->path());
  }
  return absl::OkStatus();
}

// A file that libpq takes from an option, else from a variable, else from the home folder.
struct LibpqFile {
  const char* option;
  const char* variable;
  const char* in_home;

  std::string path(const std::string& url, SubprocessSpec& child) const {
    std::string given = postgres::option_of(url, option);
    if (given.empty()) given = value_of(find_variable(child, variable));
    if (!given.empty()) return given;
    const std::string home = value_of(find_variable(child, "HOME"));
    return (home.empty() ? "/root" : home) + "/" + in_home;
  }
};
constexpr LibpqFile kClientCertificate{"sslcert", "PGSSLCERT", ".postgresql/postgresql.crt"};
constexpr LibpqFile kTrustFiles[] = {{"sslrootcert", "PGSSLROOTCERT", ".postgresql/root.crt"},
                                     {"sslcrl", "PGSSLCRL", ".postgresql/root.crl"}};

// Makes `home` the service's HOME. libpq fails the TLS handshake if it may not look for a client
// certificate there, and by default then connects in plaintext. It also skips a CA or revocation
// list that it cannot reach, so those of the variables `databases` are copied. Root's credentials
// are not.
absl::Status set_own_home(const User& user, const fs::path& home,
                          const std::vector<std::string>& databases, SubprocessSpec& child) {
  for (const std::string& name : databases) {
    std::string* const variable = find_variable(child, name);
    for (const LibpqFile& file : kTrustFiles) {
      fs::path path = file.path(value_of(variable), child);
      if (std::error_code ignored; !fs::is_regular_file(path, ignored)) continue;
      if (path.is_relative() || !check_as(user, [&] { return check_readable(path); }).ok()) {
        BOOKSTORE_ASSIGN_OR_RETURN(const std::string content, base::read_file(path));
        path = home / (name + "." + file.option);
        BOOKSTORE_RETURN_IF_ERROR(
            base::write_file(path, content, {.mode = 0600, .durable = false}));
      }
      *variable = name + "=" + postgres::with_option(value_of(variable), file.option, path);
    }
  }
  std::erase_if(child.environment, [](const auto& entry) { return entry.starts_with("HOME="); });
  child.environment.push_back("HOME=" + home.string());
  return absl::OkStatus();
}

// An external database may accept only root, or need root's password file or certificate. If root
// can connect with TLS, `user` must be able to as well.
absl::Status check_database(const User& user, const std::string& url, SubprocessSpec& child,
                            const base::Clock& clock) {
  const auto connect = [&](const std::string& conninfo) {
    const base::Deadline deadline = base::Deadline::after(clock, kServiceLoginTimeoutMs);
    return postgres::Connection::open(conninfo, clock, deadline).status();
  };
  // This process has another HOME than the service.
  std::string own = postgres::with_option(url, "sslcert", kClientCertificate.path(url, child));
  std::string mode = postgres::option_of(url, "sslmode");
  if (mode.empty()) mode = value_of(find_variable(child, "PGSSLMODE"));
  if ((mode.empty() || mode == "prefer") &&
      connect(postgres::with_option(url, "sslmode", "require")).ok())
    own = postgres::with_option(own, "sslmode", "require");
  return base::annotate(check_as(user, [&] { return connect(own); }), "the user " + user.name);
}

// Returns the names of the variables of `child` that hold the URL of an external database.
std::vector<std::string> external_databases(const Endpoints& endpoints, SubprocessSpec& child) {
  std::vector<std::string> names = {"BOOKSTORE_SANDBOX_DATABASE"};
  if (endpoints.database_is_external) names.emplace_back("BOOKSTORE_DATABASE");
  std::erase_if(names,
                [&](const auto& name) { return value_of(find_variable(child, name)).empty(); });
  return names;
}

// The files and folders that one service needs besides its inputs.
struct ServiceFiles {
  fs::path state;
  fs::path runtime;  // the service's subfolder
  fs::path data;     // empty if it has none
  fs::path logs;     // empty unless it reads them
  fs::path ca;       // empty without TLS
  std::vector<fs::path> secrets;
};

constexpr const char* kSecretVariables[] = {"BOOKSTORE_KEY_FILE", "BOOKSTORE_ADMIN_TOKEN_FILE",
                                            "BOOKSTORE_TLS_CERTIFICATE"};

absl::Status share_logs(const fs::path& logs, gid_t group) {
  BOOKSTORE_RETURN_IF_ERROR(change_owner(logs, geteuid(), group));
  std::error_code ignored;
  for (const fs::directory_entry& file : fs::directory_iterator(logs, ignored))
    fs::permissions(file, fs::perms::group_read, fs::perm_options::add, ignored);
  // With the set-group-ID bit, new log files get the same group.
  return chmod(logs.c_str(), 02750) == 0 ? absl::OkStatus()
                                         : base::file_error("cannot share", logs);
}

absl::Status grant_files(const ServiceFiles& files, const User& user) {
  const gid_t services = user.groups.front();
  BOOKSTORE_RETURN_IF_ERROR(allow_search(files.state, services));
  BOOKSTORE_RETURN_IF_ERROR(allow_search(files.runtime.parent_path(), services));
  BOOKSTORE_RETURN_IF_ERROR(change_owner(files.runtime, user.uid, user.gid));
  if (!files.data.empty()) {
    if (mkdir(files.data.c_str(), 0700) == 0)
      BOOKSTORE_RETURN_IF_ERROR(base::sync_parent_directory(files.data));
    BOOKSTORE_RETURN_IF_ERROR(change_owner(files.data, user.uid, user.gid));
    chmod(files.data.c_str(), 0700);
  }
  if (!files.logs.empty()) BOOKSTORE_RETURN_IF_ERROR(share_logs(files.logs, user.gid));
  if (!files.ca.empty()) {
    BOOKSTORE_RETURN_IF_ERROR(allow_search(files.ca.parent_path(), services));
    chmod(files.ca.c_str(), 0644);
  }
  for (const fs::path& secret : files.secrets) {
    // The service reports a missing file, unless the key is in its environment.
    const absl::Status changed = change_owner(secret, user.uid, user.gid);
    if (!absl::IsNotFound(changed)) BOOKSTORE_RETURN_IF_ERROR(changed);
  }
  return absl::OkStatus();
}

// Returns the variables of `child` that hold a path which the service opens.
std::vector<std::string*> path_variables(const ServiceInstance& service, SubprocessSpec& child) {
  std::vector<const char*> names = {"BOOKSTORE_TLS_CA", "BOOKSTORE_LOGS", "LD_PRELOAD"};
  names.insert(names.end(), std::begin(kSecretVariables), std::end(kSecretVariables));
  if (service.binary == "order_executor") names.push_back("BOOKSTORE_DATA");
  if (service.binary == "suggestions") names.push_back("BOOKSTORE_MODEL");
  std::vector<std::string*> variables;
  for (const char* name : names) {
    if (std::string* variable = find_variable(child, name); value_of(variable).starts_with('/'))
      variables.push_back(variable);
  }
  return variables;
}

// Returns the arguments of `child` that hold a path outside the service's own folder.
std::vector<std::string*> path_arguments(SubprocessSpec& child) {
  std::vector<std::string*> paths = {&child.argv[0], find_option(child, "--pages"),
                                     find_option(child, "--multilingual-model")};
  for (const auto& option : configuration::option_table()) {
    if (option.belongs_to(configuration::kUp) && option.type.is_path() &&
        !option.has(configuration::kPrivateCopy))
      paths.push_back(find_option(child, absl::StrCat("--", option.name)));
  }
  std::erase(paths, nullptr);
  return paths;
}

}  // namespace

Isolation::Isolation(StateDir state, fs::path runtime, const base::Clock& clock)
    : state_(std::move(state)),
      runtime_(std::move(runtime)),
      clock_(clock),
      group_(geteuid() == 0 ? ensure_service_group()
                            : absl::FailedPreconditionError("the platform does not run as root")) {}

fs::path Isolation::folder_of(const ServiceInstance& service, const Endpoints& endpoints) const {
  // rpc::Transport expects a server's socket in the folder that is named after its port.
  return runtime_ / (service.default_port == 0 ? service.name
                                               : std::to_string(endpoints.grpc.at(service.name)));
}

absl::Status Isolation::confine(const ServiceInstance& service, const Endpoints& endpoints,
                                ServiceSpec& spec) {
  const fs::path folder = folder_of(service, endpoints);
  if (mkdir(folder.c_str(), 0700) != 0 || chmod(folder.c_str(), 0711) != 0)
    return base::file_error("cannot create", folder);
  BOOKSTORE_RETURN_IF_ERROR(copy_secret_files(folder, spec.child));
  restrict_environment(service, endpoints, spec.child);
  spec.child.directory = state_.path();
  spec.child.confined = true;
  if (geteuid() == 0) {
    ServiceSpec unprivileged = spec;
    if (const absl::Status status = run_as_own_user(service, endpoints, unprivileged);
        status.ok()) {
      spec = std::move(unprivileged);
    } else {
      root_services_.push_back(service.name);
      root_reason_.Update(status);
      // The files may belong to a service user or to the owner of the clone.
      spec.child.capabilities = {CAP_DAC_OVERRIDE};
    }
  }
  return reserve_ports(service, spec.child);
}

absl::Status Isolation::run_as_own_user(const ServiceInstance& service, const Endpoints& endpoints,
                                        ServiceSpec& spec) {
  BOOKSTORE_RETURN_IF_ERROR(group_.status());
  SubprocessSpec& child = spec.child;
  const std::string role = service.name.substr(0, service.name.find('-'));
  BOOKSTORE_ASSIGN_OR_RETURN(User user, ensure_system_user("bookstore-" + role));
  user.groups = {*group_};  // whatever /etc/group lists
  const auto value = [&](const char* name) { return value_of(find_variable(child, name)); };
  ServiceFiles files{.state = state_.path(),
                     .runtime = folder_of(service, endpoints),
                     .data = service.binary == "order_executor" ? value("BOOKSTORE_DATA") : "",
                     .logs = value("BOOKSTORE_LOGS"),
                     .ca = value("BOOKSTORE_TLS_CA")};
  for (const char* name : kSecretVariables)
    if (value(name).starts_with(state_.path().string() + "/")) files.secrets.push_back(value(name));
  const std::vector<std::string> databases = external_databases(endpoints, child);
  BOOKSTORE_RETURN_IF_ERROR(set_own_home(user, files.runtime, databases, child));
  BOOKSTORE_RETURN_IF_ERROR(grant_files(files, user));
  for (std::string* variable : path_variables(service, child)) {
    std::string path = value_of(variable);
    BOOKSTORE_RETURN_IF_ERROR(make_reachable(user, path, child.inherited_descriptors));
    variable->replace(variable->find('=') + 1, std::string::npos, path);
  }
  for (std::string* path : path_arguments(child))
    BOOKSTORE_RETURN_IF_ERROR(make_reachable(user, *path, child.inherited_descriptors));
  for (const std::string& name : databases)
    BOOKSTORE_RETURN_IF_ERROR(check_database(user, value(name.c_str()), child, clock_));
  child.user = user;
  // Repeated before every start, because an operator may have moved or replaced files as root. If
  // it fails, the service reports the file that it cannot open.
  spec.can_start = [files, user] {
    grant_files(files, user).IgnoreError();
    return true;
  };
  return absl::OkStatus();
}

// If a private ancestor such as /root hides `path` from `user`, replaces it with a path that starts
// below that ancestor: at the working directory, or at a descriptor, which is added to `inherited`.
absl::Status Isolation::make_reachable(const User& user, std::string& path,
                                       std::vector<int>& inherited) {
  const fs::path original = path;
  const auto check = [&](const fs::path& candidate) {
    return base::annotate(check_as(user, [&] { return check_readable(candidate); }),
                          "the user " + user.name);
  };
  absl::Status direct = check(original);
  if (direct.ok() || absl::IsNotFound(direct)) return absl::OkStatus();
  const bool in_state = path.starts_with(state_.path().string() + "/");
  std::vector<fs::path> starts = {in_state ? state_.path() : original.parent_path()};
  std::error_code ignored;
  // A descriptor of a file would not follow a replacement of that file.
  if (fs::is_directory(original, ignored)) starts.push_back(original);
  for (const fs::path& start : starts) {
    Fd folder(open(start.c_str(), O_PATH | O_DIRECTORY | O_CLOEXEC));
    const fs::path rest = original.lexically_relative(start);
    if (const absl::Status found = check(folder.path() / rest);
        !found.ok() && !(in_state && absl::IsNotFound(found)))
      continue;
    path = (start == state_.path() ? "." : folder.path()) / rest;
    if (start != state_.path()) inherited.push_back(held_.emplace_back(std::move(folder)).get());
    return absl::OkStatus();
  }
  return direct;
}

// Otherwise another user could bind a port while its service restarts, and then receive requests or
// keep the service from starting.
absl::Status Isolation::reserve_ports(const ServiceInstance& service, SubprocessSpec& child) {
  for (const std::string* address :
       {service.default_port == 0 ? find_option(child, "--listen") : nullptr,
        find_option(child, "--metrics-listen")}) {
    if (address == nullptr) continue;
    BOOKSTORE_ASSIGN_OR_RETURN(std::vector<Fd> sockets,
                               reserve_address(*address, child.user ? child.user->uid : geteuid()));
    std::ranges::move(sockets, std::back_inserter(held_));
    if (http::parse_address(*address)->port < kFirstUnprivilegedPort)
      child.capabilities.push_back(CAP_NET_BIND_SERVICE);
  }
  child.argv.emplace_back("--reuse-port");
  return absl::OkStatus();
}

std::string Isolation::warning() const {
  if (root_services_.empty()) return "";
  return absl::StrCat("these services run as root: ", absl::StrJoin(root_services_, ", "), " (",
                      root_reason_.message(), "); see \"Users and sockets\" in docs/security.md");
}

}  // namespace bookstore::platform

#include "platform/supervisor/status_file.h"

#include <fcntl.h>
#include <sys/stat.h>

#include "absl/strings/str_cat.h"
#include "base/file.h"
#include "base/status.h"
#include "json/encode.h"
#include "terminal/text.h"

namespace bookstore::platform {
namespace {

ServiceState state_named(std::string_view name) {
  for (const ServiceState state : {ServiceState::kRunning, ServiceState::kWaiting,
                                   ServiceState::kStopping, ServiceState::kStopped})
    if (name_of(state) == name) return state;
  return ServiceState::kStopped;
}

int64_t number(const json::Object& object, const char* key) {
  const json::Value* value = object.if_contains(key);
  return value != nullptr && value->is_int64() ? value->get_int64() : 0;
}

std::string text(const json::Object& object, const char* key) {
  const json::Value* value = object.if_contains(key);
  return value != nullptr && value->is_string() ? std::string(value->get_string()) : std::string();
}

std::vector<std::string> texts(const json::Object& object, const char* key) {
  std::vector<std::string> found;
  const json::Value* value = object.if_contains(key);
  if (value == nullptr || !value->is_array()) return found;
  for (const json::Value& each : value->get_array())
    if (each.is_string()) found.emplace_back(each.get_string());
  return found;
}

}  // namespace

absl::Status write_status_file(const std::filesystem::path& path, const PlatformStatus& status) {
  json::Array services;
  for (const ServiceView& service : status.services)
    services.push_back(json::Object{{"name", service.name},
                                    {"state", name_of(service.state)},
                                    {"pid", service.pid},
                                    {"restarts", service.unexpected_exits},
                                    {"last_exit", service.last_exit},
                                    {"last_error", service.last_error},
                                    {"since_ms", service.since_ms}});
  // Not durable: the file describes running processes, so it is useless after a power failure.
  return base::write_file(
      path,
      json::write(json::Object{{"pid", status.supervisor},
                               {"services", services},
                               {"allowed_origins", json::encode(status.allowed_origins)},
                               {"trusted_proxies", json::encode(status.trusted_proxies)}}) +
          "\n",
      {.durable = false});
}

absl::StatusOr<PlatformStatus> read_status_file(const std::filesystem::path& path) {
  BOOKSTORE_ASSIGN_OR_RETURN(const std::string content, base::read_file(path));
  BOOKSTORE_ASSIGN_OR_RETURN(const json::Value document, json::parse(content));
  const json::Object* object = document.if_object();
  const json::Value* services = object != nullptr ? object->if_contains("services") : nullptr;
  if (services == nullptr || !services->is_array())
    return absl::DataLossError(path.string() + " is damaged");
  PlatformStatus status{.supervisor = static_cast<pid_t>(number(*object, "pid")),
                        .allowed_origins = texts(*object, "allowed_origins"),
                        .trusted_proxies = texts(*object, "trusted_proxies")};
  for (const json::Value& entry : services->get_array()) {
    const json::Object* service = entry.if_object();
    if (service == nullptr) return absl::DataLossError(path.string() + " is damaged");
    status.services.push_back({.name = text(*service, "name"),
                               .state = state_named(text(*service, "state")),
                               .pid = static_cast<pid_t>(number(*service, "pid")),
                               .unexpected_exits = static_cast<int>(number(*service, "restarts")),
                               .last_exit = text(*service, "last_exit"),
                               .last_error = text(*service, "last_error"),
                               .since_ms = number(*service, "since_ms")});
  }
  return status;
}

pid_t pid_in_status_file(const std::filesystem::path& path, std::string_view service) {
  const auto status = read_status_file(path);
  if (!status.ok()) return -1;
  for (const ServiceView& view : status->services)
    if (view.name == service) return view.pid;
  return -1;
}

std::filesystem::path heartbeat_file(const StateDir& state) {
  return state.logs() / "supervisor.heartbeat";
}

absl::Status write_heartbeat(const StateDir& state, base::WallMs time_ms) {
  const std::filesystem::path path = heartbeat_file(state);
  const Fd file(open(path.c_str(), O_WRONLY | O_CREAT | O_CLOEXEC, 0644));
  const timespec time{.tv_sec = time_ms / 1'000, .tv_nsec = time_ms % 1'000 * 1'000'000};
  const timespec times[] = {time, time};
  if (file.open() && futimens(file.get(), times) == 0) return absl::OkStatus();
  return base::file_error("cannot update", path);
}

std::string supervisor_issue(const StateDir& state, const base::Clock& clock) {
  const std::optional<pid_t> pid = running_supervisor(state);
  if (!pid.has_value()) return "";
  struct stat file {};
  if (stat(heartbeat_file(state).c_str(), &file) != 0)
    return absl::StrCat("the supervisor (process ", *pid, ") has not written its heartbeat to ",
                        heartbeat_file(state).string());
  const base::DurationMs age_ms =
      clock.wall_ms() - (file.st_mtim.tv_sec * 1'000 + file.st_mtim.tv_nsec / 1'000'000);
  if (age_ms <= kHeartbeatStaleMs) return "";
  return absl::StrCat(
      "the supervisor is hanging: its last heartbeat was ", terminal::format_duration(age_ms),
      " ago, and it does not restart services or collect their logs; run 'kill -CONT ", *pid,
      "', and if that does not help, 'kill -9 ", *pid, "' and './bookstore up'");
}

}  // namespace bookstore::platform

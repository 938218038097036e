#include "executor_client/member_names.h"

#include <arpa/inet.h>
#include <netdb.h>
#include <sys/socket.h>

#include <algorithm>
#include <memory>
#include <string_view>

#include "absl/strings/str_join.h"
#include "telemetry/log.h"

namespace bookstore::executor_client {
namespace {

constexpr std::string_view kDns = "dns:///";

std::vector<std::string> addresses_behind(std::string_view name_and_port) {
  const size_t colon = name_and_port.rfind(':');
  const std::string name(name_and_port.substr(0, colon));
  const std::string port(name_and_port.substr(colon + 1));
  addrinfo hints{};
  hints.ai_socktype = SOCK_STREAM;
  hints.ai_flags = AI_ADDRCONFIG | AI_NUMERICSERV;
  addrinfo* found = nullptr;
  if (getaddrinfo(name.c_str(), port.c_str(), &hints, &found) != 0) return {};
  const std::unique_ptr<addrinfo, decltype(&freeaddrinfo)> owner(found, freeaddrinfo);
  std::vector<std::string> addresses;
  for (const addrinfo* one = found; one != nullptr; one = one->ai_next) {
    char host[INET6_ADDRSTRLEN];
    if (getnameinfo(one->ai_addr, one->ai_addrlen, host, sizeof host, nullptr, 0, NI_NUMERICHOST) !=
        0)
      continue;
    addresses.push_back((one->ai_family == AF_INET6 ? "[" + std::string(host) + "]" : host) + ":" +
                        port);
  }
  return addresses;
}

constexpr size_t kMembersKept = 8;
constexpr size_t kLearnedMax = 5;  // the oldest learned address is dropped beyond this

}  // namespace

bool stands_for_all(const std::string& member) {
  return member.starts_with(kDns);
}

std::vector<std::string> look_up(const std::vector<std::string>& members) {
  std::vector<std::string> all;
  for (const std::string& member : members) {
    if (!stands_for_all(member)) {
      all.push_back(member);
      continue;
    }
    std::vector<std::string> behind = addresses_behind(member.substr(kDns.size()));
    std::sort(behind.begin(), behind.end());
    behind.erase(std::unique(behind.begin(), behind.end()), behind.end());
    all.insert(all.end(), behind.begin(), behind.end());
  }
  return all;
}

MemberNames::MemberNames(std::vector<std::string> names, LookUp look_up, const base::Clock& clock,
                         base::Random& random)
    : names_(std::move(names)), look_up_(std::move(look_up)), clock_(clock), random_(random) {
  std::vector<std::string> found = look_up_(names_);
  // If nothing resolves yet, pass the names to gRPC, which resolves them to one address later.
  if (found.empty()) found = names_;
  members_.push_back(std::make_shared<Members>(found, clock_, random_));
}

std::shared_ptr<Members> MemberNames::members() const {
  const std::lock_guard lock(mutex_);
  return members_.back();
}

void MemberNames::look_up_again() {
  if (std::none_of(names_.begin(), names_.end(), stands_for_all)) return;
  std::vector<std::string> found = look_up_(names_);
  if (!found.empty()) use(std::move(found));
}

void MemberNames::learn(const std::string& address) {
  {
    const std::lock_guard lock(mutex_);
    if (std::find(learned_.begin(), learned_.end(), address) != learned_.end()) return;
    learned_.push_back(address);
    if (learned_.size() > kLearnedMax) learned_.erase(learned_.begin());
  }
  std::vector<std::string> found = look_up_(names_);
  use(found.empty() ? names_ : std::move(found));
}

void MemberNames::use(std::vector<std::string> found) {
  const std::vector<std::string> before = members()->addresses();
  {
    const std::lock_guard lock(mutex_);
    for (const std::string& address : learned_) {
      if (std::find(found.begin(), found.end(), address) == found.end()) found.push_back(address);
    }
  }
  if (found == before) return;
  telemetry::log(telemetry::Level::kInfo, "executor_addresses_changed",
                 {{"from", absl::StrJoin(before, ",")}, {"to", absl::StrJoin(found, ",")}});
  auto members = std::make_shared<Members>(found, clock_, random_);
  std::shared_ptr<Members> oldest;  // destroyed after the lock is released
  const std::lock_guard lock(mutex_);
  members_.push_back(std::move(members));
  if (members_.size() <= kMembersKept) return;
  oldest = std::move(members_.front());
  members_.pop_front();
}

}  // namespace bookstore::executor_client

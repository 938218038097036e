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

std::vector<std::string> resolve_dns_name(std::string_view name_and_port) {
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
  for (const addrinfo* entry = found; entry != nullptr; entry = entry->ai_next) {
    char host[INET6_ADDRSTRLEN];
    if (getnameinfo(entry->ai_addr, entry->ai_addrlen, host, sizeof host, nullptr, 0,
                    NI_NUMERICHOST) != 0)
      continue;
    addresses.push_back((entry->ai_family == AF_INET6 ? "[" + std::string(host) + "]" : host) +
                        ":" + port);
  }
  return addresses;
}

constexpr size_t kMembersKept = 8;
// The size of the largest cluster, including learners. The oldest learned address is dropped beyond
// this.
constexpr size_t kLearnedMax = 7;

}  // namespace

bool is_dns_name(const std::string& member) {
  return member.starts_with(kDns);
}

std::vector<std::string> resolve(const std::vector<std::string>& members) {
  std::vector<std::string> all;
  for (const std::string& member : members) {
    if (!is_dns_name(member)) {
      all.push_back(member);
      continue;
    }
    std::vector<std::string> resolved = resolve_dns_name(member.substr(kDns.size()));
    std::sort(resolved.begin(), resolved.end());
    resolved.erase(std::unique(resolved.begin(), resolved.end()), resolved.end());
    all.insert(all.end(), resolved.begin(), resolved.end());
  }
  return all;
}

MemberNames::MemberNames(std::vector<std::string> names, Resolver resolver,
                         const base::Clock& clock, base::Random& random)
    : names_(std::move(names)), resolver_(std::move(resolver)), clock_(clock), random_(random) {
  std::vector<std::string> found = resolver_(names_);
  // If nothing resolves yet, pass the names to gRPC, which resolves them to one address later.
  if (found.empty()) found = names_;
  members_.push_back(std::make_shared<Members>(found, clock_, random_));
}

std::shared_ptr<Members> MemberNames::members() const {
  const std::lock_guard lock(mutex_);
  return members_.back();
}

void MemberNames::refresh() {
  if (std::none_of(names_.begin(), names_.end(), is_dns_name)) return;
  std::vector<std::string> found = resolver_(names_);
  if (!found.empty()) replace_members(std::move(found));
}

void MemberNames::learn(const std::string& address) {
  {
    const std::lock_guard lock(mutex_);
    if (std::find(learned_.begin(), learned_.end(), address) != learned_.end()) return;
    learned_.push_back(address);
    if (learned_.size() > kLearnedMax) learned_.erase(learned_.begin());
  }
  std::vector<std::string> found = resolver_(names_);
  replace_members(found.empty() ? names_ : std::move(found));
}

void MemberNames::replace_members(std::vector<std::string> found) {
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

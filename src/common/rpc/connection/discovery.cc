#include "rpc/connection/discovery.h"

#include <netdb.h>
#include <pthread.h>
#include <sys/socket.h>

#include <algorithm>
#include <chrono>
#include <condition_variable>
#include <map>
#include <mutex>
#include <set>
#include <thread>
#include <utility>

#include "absl/strings/str_cat.h"
#include "base/status.h"
#include "telemetry/throttle.h"

namespace bookstore::rpc {
namespace {

constexpr std::string_view kDnsScheme = "dns:///";
constexpr base::DurationMs kLookupLogIntervalMs = 60'000;  // Log throttle, per name.

}  // namespace

bool is_dns_name(std::string_view address) {
  return address.starts_with(kDnsScheme);
}

absl::Status check_resolved(std::string_view address) {
  if (!is_dns_name(address)) return absl::OkStatus();
  return absl::UnavailableError(absl::StrCat(base::absl_view(address), " has no addresses"));
}

absl::StatusOr<std::vector<std::string>> resolve(const std::string& name_and_port) {
  const size_t colon = name_and_port.rfind(':');
  const std::string name = name_and_port.substr(0, colon), port = name_and_port.substr(colon + 1);
  const addrinfo hints{.ai_flags = AI_ADDRCONFIG | AI_NUMERICSERV, .ai_socktype = SOCK_STREAM};
  addrinfo* found = nullptr;
  if (const int error = getaddrinfo(name.c_str(), port.c_str(), &hints, &found); error != 0)
    return absl::UnavailableError(gai_strerror(error));
  const std::unique_ptr<addrinfo, decltype(&freeaddrinfo)> owner(found, freeaddrinfo);
  std::vector<std::string> addresses;
  for (const addrinfo* entry = found; entry != nullptr; entry = entry->ai_next) {
    char host[NI_MAXHOST];
    if (getnameinfo(entry->ai_addr, entry->ai_addrlen, host, sizeof host, nullptr, 0,
                    NI_NUMERICHOST) != 0)
      continue;
    addresses.push_back(entry->ai_family == AF_INET6 ? absl::StrCat("[", host, "]:", port)
                                                     : absl::StrCat(host, ":", port));
  }
  return addresses;
}

class Discovery::State {
 public:
  State(std::vector<std::string> addresses, Config config, Listener listener)
      : addresses_(std::move(addresses)),
        config_(std::move(config)),
        listener_(std::move(listener)) {}

  bool has_names() const {
    return config_.resolver && std::ranges::any_of(addresses_, is_dns_name);
  }

  void run() {
    std::unique_lock lock(mutex_);
    while (!stopped_) {
      for (const std::string& name : addresses_) {
        if (!is_dns_name(name)) continue;
        lock.unlock();
        const auto found = config_.resolver(name.substr(kDnsScheme.size()));
        lock.lock();
        if (stopped_) return;
        record_locked(name, found);
      }
      publish_locked();
      changed_.wait_for(lock, std::chrono::milliseconds(config_.interval_ms),
                        [this] { return stopped_; });
    }
  }

  void publish_first() {
    std::unique_lock lock(mutex_);
    if (has_names()) {
      changed_.wait_for(lock, std::chrono::milliseconds(config_.first_lookup_wait_ms),
                        [this] { return published_; });
    }
    if (!published_) publish_locked();
  }

  void stop() {
    const std::lock_guard lock(mutex_);
    stopped_ = true;
    changed_.notify_all();
  }

 private:
  void record_locked(const std::string& name,
                     const absl::StatusOr<std::vector<std::string>>& found) {
    if (!found.ok() || found->empty()) {
      telemetry::Throttle("name_unresolved", name, kLookupLogIntervalMs)
          .log(telemetry::Level::kWarning,
               {{"name", name},
                {"error", found.ok() ? "no addresses" : base::str(found.status().message())},
                {"addresses_kept", std::to_string(found_[name].size())}});
      return;
    }
    std::set<std::string>& sorted = found_[name] = {found->begin(), found->end()};
    if (sorted.size() <= kAddressesMax) return;
    telemetry::Throttle("addresses_ignored", name, kLookupLogIntervalMs)
        .log(telemetry::Level::kWarning, {{"name", name},
                                          {"found", std::to_string(sorted.size())},
                                          {"used", std::to_string(kAddressesMax)}});
    sorted.erase(std::next(sorted.begin(), kAddressesMax), sorted.end());
  }

  void publish_locked() {
    std::vector<std::string> all;
    for (const std::string& address : addresses_) {
      if (is_dns_name(address)) {
        all.insert(all.end(), found_[address].begin(), found_[address].end());
      } else {
        all.push_back(address);
      }
    }
    listener_(all.empty() ? addresses_ : all);
    published_ = true;
    changed_.notify_all();
  }

  const std::vector<std::string> addresses_;
  const Config config_;
  const Listener listener_;

  std::mutex mutex_;  // Guards the members below. Held during listener_, but not during a lookup.
  std::condition_variable changed_;
  std::map<std::string, std::set<std::string>> found_;  // By name.
  bool published_ = false, stopped_ = false;
};

Discovery::Discovery(std::vector<std::string> addresses, Config config, Listener listener)
    : state_(
          std::make_shared<State>(std::move(addresses), std::move(config), std::move(listener))) {
  // The thread is detached, unlike a base::PeriodicTask, because getaddrinfo() cannot be cancelled.
  if (state_->has_names()) {
    std::thread([state = state_] {
      pthread_setname_np(pthread_self(), "discovery");
      state->run();
    }).detach();
  }
  state_->publish_first();
}

Discovery::~Discovery() {
  state_->stop();
}

}  // namespace bookstore::rpc

#include "executor_client/members.h"

#include <algorithm>
#include <memory>

#include "absl/strings/str_join.h"
#include "base/check.h"
#include "telemetry/log.h"

namespace bookstore::executor_client {

Members::Members(const std::vector<std::string>& addresses, const base::Clock& clock,
                 base::Random& random)
    : addresses_(addresses), clock_(clock), foreign_(addresses.size()) {
  BOOKSTORE_CHECK(!addresses_.empty(), "at least one executor address is required");
  for (const std::string& address : addresses_) {
    rpc::Client::Config config{.peer = "executor", .addresses = {address}};
    // A DNS name without addresses must not expand here, to several members behind one index.
    config.discovery.resolver = nullptr;
    clients_.push_back(std::make_unique<rpc::Client>(std::move(config), clock, random));
  }
}

std::optional<size_t> Members::find(const std::string& address) const {
  const auto found = std::find(addresses_.begin(), addresses_.end(), address);
  if (found == addresses_.end()) return std::nullopt;
  return static_cast<size_t>(found - addresses_.begin());
}

void Members::record_leader(size_t member) {
  std::optional<size_t> before;
  {
    const std::lock_guard lock(mutex_);
    leader_ = member;
    leader_seen_at_ms_ = clock_.steady_ms();
    before = std::exchange(last_leader_, member);
  }
  if (!before || *before == member) return;
  telemetry::log(telemetry::Level::kInfo, "executor_leader_changed",
                 {{"from", addresses_[*before]}, {"to", addresses_[member]}});
}

void Members::forget_leader(size_t member) {
  const std::lock_guard lock(mutex_);
  if (leader_ == member) leader_.reset();
}

std::optional<size_t> Members::leader(base::DurationMs age_max_ms) const {
  const std::lock_guard lock(mutex_);
  if (clock_.steady_ms() - leader_seen_at_ms_ > age_max_ms) return std::nullopt;
  return leader_;
}

uint64_t Members::term() const {
  const std::lock_guard lock(mutex_);
  return term_;
}

void Members::record_term(uint64_t term) {
  const std::lock_guard lock(mutex_);
  if (term <= term_) return;
  term_ = term;
  // After a lost Submit, the client waits for a leader of a term later than term(). If it had sent
  // the order to the previous term's leader, there would be none.
  leader_.reset();
}

void Members::record_time(base::WallMs time_ms) {
  if (time_ms == 0) return;
  const std::lock_guard lock(mutex_);
  time_ahead_ms_ = time_ms - clock_.steady_ms();
}

bool Members::is_foreign(size_t member) const {
  const std::lock_guard lock(mutex_);
  return foreign_[member];
}

void Members::record_status(size_t member, const contracts::executor::StatusReply& status,
                            bool foreign) {
  {
    const std::lock_guard lock(mutex_);
    foreign_[member] = foreign;
  }
  if (foreign) return forget_leader(member);
  record_term(status.term());
  if (!status.leader()) return;
  record_time(status.time_ms());
  const std::lock_guard lock(mutex_);
  disk_full_at_ms_.reset();
  if (status.disk_full()) disk_full_at_ms_ = clock_.steady_ms();
}

std::optional<base::WallMs> Members::time_ms() const {
  const std::lock_guard lock(mutex_);
  if (!time_ahead_ms_) return std::nullopt;
  return clock_.steady_ms() + *time_ahead_ms_;
}

bool Members::disk_full() const {
  const std::lock_guard lock(mutex_);
  return disk_full_at_ms_ && clock_.steady_ms() - *disk_full_at_ms_ < kStatusFreshMs;
}

namespace {

constexpr size_t kMembersKept = 8;
// The size of the largest cluster, including learners. The oldest learned address is dropped beyond
// this.
constexpr size_t kLearnedMax = 7;

}  // namespace

MemberNames::MemberNames(std::vector<std::string> names, rpc::Discovery::Config discovery,
                         const base::Clock& clock, base::Random& random)
    : clock_(clock),
      random_(random),
      discovery_(std::move(names), std::move(discovery), [this](const auto& addresses) {
        std::shared_ptr<Members> oldest;  // destroyed after the lock is released
        const std::lock_guard lock(mutex_);
        configured_ = addresses;
        oldest = replace_members_locked();
      }) {}

std::shared_ptr<Members> MemberNames::members() const {
  const std::lock_guard lock(mutex_);
  return members_.back();
}

void MemberNames::learn(const std::string& address) {
  std::shared_ptr<Members> oldest;  // destroyed after the lock is released
  const std::lock_guard lock(mutex_);
  if (std::ranges::find(learned_, address) != learned_.end()) return;
  learned_.push_back(address);
  if (learned_.size() > kLearnedMax) learned_.erase(learned_.begin());
  oldest = replace_members_locked();
}

std::shared_ptr<Members> MemberNames::replace_members_locked() {
  std::vector<std::string> all = configured_;
  for (const std::string& address : learned_) {
    if (std::ranges::find(all, address) == all.end()) all.push_back(address);
  }
  if (!members_.empty()) {
    const std::vector<std::string>& before = members_.back()->addresses();
    if (all == before) return nullptr;
    telemetry::log(telemetry::Level::kInfo, "executor_addresses_changed",
                   {{"from", absl::StrJoin(before, ",")}, {"to", absl::StrJoin(all, ",")}});
  }
  members_.push_back(std::make_shared<Members>(all, clock_, random_));
  if (members_.size() <= kMembersKept) return nullptr;
  std::shared_ptr<Members> oldest = std::move(members_.front());
  members_.pop_front();
  return oldest;
}

}  // namespace bookstore::executor_client

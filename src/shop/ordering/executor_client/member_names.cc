#include "executor_client/member_names.h"

#include <algorithm>
#include <memory>

#include "absl/strings/str_join.h"
#include "telemetry/log.h"

namespace bookstore::executor_client {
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

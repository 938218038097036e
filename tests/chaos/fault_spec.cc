#include "tests/chaos/fault_spec.h"

#include <algorithm>
#include <array>

#include "absl/strings/str_cat.h"
#include "absl/strings/str_join.h"

namespace bookstore::chaos {
namespace {

// The targets that a fault kind supports.
enum class Scope { kProcess, kOneOrAllExecutors, kLeader, kExecutors, kPlatform };
struct KindInfo {
  const char* name;
  FaultKind kind;
  Scope scope;
};
constexpr std::array kKinds = {
    KindInfo{"freeze", FaultKind::kFreeze, Scope::kProcess},
    KindInfo{"cut-off", FaultKind::kIsolate, Scope::kProcess},
    KindInfo{"deaf", FaultKind::kDropInbound, Scope::kProcess},
    KindInfo{"mute", FaultKind::kDropOutbound, Scope::kProcess},
    KindInfo{"slow-link", FaultKind::kSlowLink, Scope::kProcess},
    KindInfo{"minority", FaultKind::kMinorityPartition, Scope::kLeader},
    KindInfo{"apart", FaultKind::kPartialPartition, Scope::kLeader},
    KindInfo{"slow-disk", FaultKind::kSlowDisk, Scope::kOneOrAllExecutors},
    KindInfo{"full-disk", FaultKind::kFullDisk, Scope::kLeader},
    KindInfo{"rolling", FaultKind::kRollingRestart, Scope::kExecutors},
    KindInfo{"guest", FaultKind::kAddRemoveMember, Scope::kExecutors},
    KindInfo{"move", FaultKind::kChangeAddresses, Scope::kPlatform}};

bool supports_target(Scope scope, const std::string& target) {
  switch (scope) {
    case Scope::kProcess:
      return target != kExecutors && target != kPlatform;
    case Scope::kOneOrAllExecutors:
      return target == kLeader || target == kFollower || target.starts_with("executor");
    case Scope::kLeader:
      return target == kLeader;
    case Scope::kExecutors:
      return target == kExecutors;
    case Scope::kPlatform:
      return target == kPlatform;
  }
  return false;
}

absl::StatusOr<FaultSpec> parse_fault_spec(const std::string& text,
                                           const std::vector<std::string>& processes) {
  const size_t colon = text.find(':');
  FaultSpec spec{.text = text, .target = text.substr(0, colon)};
  const auto& target = spec.target;
  if (target != kLeader && target != kFollower && target != kExecutors && target != kPlatform &&
      std::find(processes.begin(), processes.end(), target) == processes.end()) {
    return absl::InvalidArgumentError(
        absl::StrCat("unknown target ", target, "; valid targets: ", kLeader, ", ", kFollower, ", ",
                     kExecutors, ", ", kPlatform, ", ", absl::StrJoin(processes, ", ")));
  }
  if (colon == std::string::npos && target != kPlatform) return spec;
  std::vector<std::string> valid_kinds;
  for (const KindInfo& info : kKinds) {
    if (!supports_target(info.scope, target)) continue;
    valid_kinds.push_back(info.name);
    spec.kind = info.kind;
    if (colon != std::string::npos && text.substr(colon + 1) == info.name) return spec;
  }
  return absl::InvalidArgumentError(absl::StrCat("invalid fault '", text, "'; kinds for ", target,
                                                 ": ", absl::StrJoin(valid_kinds, ", ")));
}

}  // namespace

absl::StatusOr<std::vector<FaultSpec>> parse_fault_specs(
    const std::vector<std::string>& texts, const std::vector<std::string>& processes) {
  std::vector<FaultSpec> specs;
  for (const std::string& text : texts.empty() ? processes : texts) {
    auto spec = parse_fault_spec(text, processes);
    if (!spec.ok()) return spec.status();
    specs.push_back(*std::move(spec));
  }
  return specs;
}

std::vector<std::string> all_faults() {
  std::vector<std::string> faults = {kLeader, kExecutors};
  for (const char* target : {kLeader, kFollower, kExecutors, kPlatform}) {
    for (const KindInfo& info : kKinds) {
      if (supports_target(info.scope, target))
        faults.push_back(absl::StrCat(target, ":", info.name));
    }
  }
  return faults;
}

}  // namespace bookstore::chaos

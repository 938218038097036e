#include "tests/chaos/victims.h"

#include <algorithm>
#include <array>

#include "absl/strings/str_cat.h"
#include "absl/strings/str_join.h"

namespace bookstore::chaos {
namespace {

// The targets that a fault kind supports.
enum class Whom { kProcess, kExecutor, kLeader, kExecutors, kPlatform };
struct Way {
  const char* name;
  How how;
  Whom whom;
};
constexpr std::array kWays = {Way{"freeze", How::kFreeze, Whom::kProcess},
                              Way{"cut-off", How::kCutOff, Whom::kProcess},
                              Way{"deaf", How::kDeaf, Whom::kProcess},
                              Way{"mute", How::kMute, Whom::kProcess},
                              Way{"slow-link", How::kSlowLink, Whom::kProcess},
                              Way{"minority", How::kMinority, Whom::kLeader},
                              Way{"apart", How::kApart, Whom::kLeader},
                              Way{"slow-disk", How::kSlowDisk, Whom::kExecutor},
                              Way{"full-disk", How::kFullDisk, Whom::kLeader},
                              Way{"rolling", How::kRolling, Whom::kExecutors},
                              Way{"guest", How::kGuest, Whom::kExecutors},
                              Way{"move", How::kMove, Whom::kPlatform}};

bool is_possible(Whom whom, const std::string& who) {
  const bool one = who != kExecutors && who != kPlatform;
  switch (whom) {
    case Whom::kProcess:
      return one;
    case Whom::kExecutor:
      return one && (who == kLeader || who == kFollower || who.starts_with("executor"));
    case Whom::kLeader:
      return who == kLeader;
    case Whom::kExecutors:
      return who == kExecutors;
    case Whom::kPlatform:
      return who == kPlatform;
  }
  return false;
}

absl::StatusOr<Victim> read_victim(const std::string& text,
                                   const std::vector<std::string>& processes) {
  const size_t colon = text.find(':');
  Victim victim{.text = text, .who = text.substr(0, colon)};
  const auto& who = victim.who;
  if (who != kLeader && who != kFollower && who != kExecutors && who != kPlatform &&
      std::find(processes.begin(), processes.end(), who) == processes.end()) {
    return absl::InvalidArgumentError(
        absl::StrCat("unknown target ", who, "; valid targets: ", kLeader, ", ", kFollower, ", ",
                     kExecutors, ", ", kPlatform, ", ", absl::StrJoin(processes, ", ")));
  }
  if (colon == std::string::npos && who != kPlatform) return victim;
  std::vector<std::string> possible;
  for (const Way& way : kWays) {
    if (!is_possible(way.whom, who)) continue;
    possible.push_back(way.name);
    victim.how = way.how;
    if (colon != std::string::npos && text.substr(colon + 1) == way.name) return victim;
  }
  return absl::InvalidArgumentError(absl::StrCat("invalid fault '", text, "'; kinds for ", who,
                                                 ": ", absl::StrJoin(possible, ", ")));
}

}  // namespace

absl::StatusOr<std::vector<Victim>> read_victims(const std::vector<std::string>& texts,
                                                 const std::vector<std::string>& processes) {
  std::vector<Victim> victims;
  for (const std::string& text : texts.empty() ? processes : texts) {
    auto victim = read_victim(text, processes);
    if (!victim.ok()) return victim.status();
    victims.push_back(*std::move(victim));
  }
  return victims;
}

std::vector<std::string> all_faults() {
  std::vector<std::string> faults = {kLeader, kExecutors};
  for (const char* who : {kLeader, kFollower, kExecutors, kPlatform}) {
    for (const Way& way : kWays) {
      if (is_possible(way.whom, who)) faults.push_back(absl::StrCat(who, ":", way.name));
    }
  }
  return faults;
}

}  // namespace bookstore::chaos

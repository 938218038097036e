#include "raft/membership/configuration.h"

#include <charconv>

#include "absl/strings/str_cat.h"
#include "absl/strings/str_join.h"
#include "absl/strings/str_split.h"
#include "base/bytes.h"
#include "base/check.h"
#include "base/enum_names.h"

namespace bookstore::raft {

std::string ConfState::to_string() const {
  const auto list = [](const std::vector<NodeId>& ids) {
    return absl::StrCat("[", absl::StrJoin(ids, " "), "]");
  };
  return absl::StrCat("Voters:", list(voters), " VotersOutgoing:", list(voters_outgoing),
                      " Learners:", list(learners), " LearnersNext:", list(learners_next),
                      " AutoLeave:", auto_leave ? "true" : "false");
}

Configuration Configuration::from_unchecked(const ConfState& state) {
  return {{NodeSet(state.voters), NodeSet(state.voters_outgoing)},
          NodeSet(state.learners),
          NodeSet(state.learners_next),
          state.auto_leave};
}

Configuration Configuration::from(const ConfState& state) {
  Configuration config = from_unchecked(state);
  config.check();
  return config;
}

ConfState Configuration::state() const {
  return {voters.incoming.ids(), voters.outgoing.ids(), learners.ids(), learners_next.ids(),
          auto_leave};
}

std::string Configuration::validation_error() const {
  for (const NodeId id : learners) {
    if (voters.contains(id)) return absl::StrCat(id, " is both a voter and a learner");
  }
  for (const NodeId id : learners_next) {
    const bool leaving = voters.outgoing.contains(id) && !voters.incoming.contains(id);
    if (!leaving) return absl::StrCat(id, " is in learners_next but is not an outgoing-only voter");
  }
  if (voters.joint()) return {};
  return auto_leave || !learners_next.empty()
             ? "auto_leave and learners_next require a joint configuration"
             : "";
}

void Configuration::check() const {
  BOOKSTORE_CHECK(validation_error().empty(), validation_error(), ": ", to_string());
}

std::string Configuration::to_string() const {
  std::string text = absl::StrCat("voters=", voters.to_string());
  if (!learners.empty()) absl::StrAppend(&text, " learners=", learners.to_string());
  if (!learners_next.empty()) absl::StrAppend(&text, " learners_next=", learners_next.to_string());
  if (auto_leave) text += " autoleave";
  return text;
}

namespace {

constexpr uint8_t kChangeVersion = 1;
constexpr std::string_view kKindSymbols = "vrul";  // Indexed by ConfChangeKind.
static_assert(std::size(kKindSymbols) == base::enumerator_count<ConfChangeKind>());

}  // namespace

std::optional<bool> ConfChange::enters_joint() const {
  if (transition == Transition::kAuto && changes.size() <= 1) return std::nullopt;
  return transition != Transition::kExplicit;
}

std::string ConfChange::encode() const {
  if (leaves_joint() && context.empty()) return {};
  base::ByteWriter out;
  out.u8(kChangeVersion);
  out.u8(static_cast<uint8_t>(transition));
  out.varint(changes.size());
  for (const NodeChange& change : changes) {
    out.u8(static_cast<uint8_t>(change.kind));
    out.varint(change.node);
  }
  out.string(context);
  return out.take();
}

std::optional<ConfChange> ConfChange::decode(std::string_view bytes) {
  ConfChange change;
  if (bytes.empty()) return change;
  base::ByteReader in(bytes);
  if (in.u8() != kChangeVersion) return std::nullopt;
  const uint8_t transition = in.u8();
  if (transition > static_cast<uint8_t>(Transition::kExplicit)) return std::nullopt;
  change.transition = static_cast<Transition>(transition);
  const uint64_t count = in.varint();
  if (count > in.remaining()) return std::nullopt;  // Each change takes at least two bytes.
  for (uint64_t i = 0; i < count; ++i) {
    const uint8_t kind = in.u8();
    if (kind >= kKindSymbols.size()) return std::nullopt;
    change.changes.push_back({static_cast<ConfChangeKind>(kind), in.varint()});
  }
  change.context = in.string();
  if (!in.finished()) return std::nullopt;
  return change;
}

std::string to_string(const std::vector<NodeChange>& changes) {
  return absl::StrJoin(changes, " ", [](std::string* out, const NodeChange& change) {
    out->push_back(kKindSymbols[static_cast<size_t>(change.kind)]);
    absl::StrAppend(out, change.node);
  });
}

std::optional<std::vector<NodeChange>> parse_changes(std::string_view text) {
  std::vector<NodeChange> changes;
  for (const std::string& word :
       std::vector<std::string>(absl::StrSplit(absl::string_view(text.data(), text.size()),
                                               absl::ByAnyChar(" \n\t"), absl::SkipEmpty()))) {
    const size_t kind = kKindSymbols.find(word[0]);
    NodeId node = 0;
    const auto [end, error] = std::from_chars(word.data() + 1, word.data() + word.size(), node);
    if (kind == std::string_view::npos || error != std::errc() ||
        end != word.data() + word.size()) {
      return std::nullopt;
    }
    changes.push_back({static_cast<ConfChangeKind>(kind), node});
  }
  return changes;
}

}  // namespace bookstore::raft

#include "cluster_record/cluster_record.h"

#include <charconv>

#include "absl/strings/str_cat.h"

namespace bookstore::cluster_record {
namespace {

constexpr size_t kLineageDigits = 16;

}  // namespace

ClusterId ClusterId::create(base::Random& random, int64_t generation) {
  return {absl::StrCat(absl::Hex(random.next(), absl::kZeroPad16)), generation};
}

std::optional<ClusterId> ClusterId::parse(std::string_view text) {
  if (text.find('-') != kLineageDigits) return std::nullopt;
  ClusterId id{std::string(text.substr(0, kLineageDigits))};
  const char* const end = text.data() + text.size();
  const auto parsed = std::from_chars(text.data() + kLineageDigits + 1, end, id.generation);
  if (parsed.ec != std::errc() || parsed.ptr != end) return std::nullopt;
  return id;
}

std::string ClusterId::to_string() const {
  return absl::StrCat(lineage, "-", generation);
}

namespace {

struct ClosureText {
  std::string_view code, problem, remedy;
};

constexpr ClosureText kClosureTexts[] = {
    {kLogOlder, "the Raft log is older than the database",
     "start the members that have the current log; if there are none, run './bookstore reconcile'"},
    {kBehind, "this member is behind",
     "it executes nothing, and catches up once it reaches a leader, unless it was removed "
     "from the cluster; see './bookstore cluster why'"},
    {kDatabaseOlder, "the database is older than the Raft log",
     "check that it is the intended database, then run './bookstore reconcile'"},
    {kLogMissing, "the database records a cluster, but this member does not have its log",
     "start the members that have the log; if a majority is lost, run './bookstore cluster "
     "force-new'"},
    {kClusterMismatch, "the data directory and the database belong to different shops",
     "correct --data or --database, or move the directory away and restart the member"},
    {kProviderAhead, "the database is older than the payment provider's ledger",
     "run './bookstore reconcile'"},
    {kRestored, "the database was restored and may be older than the Raft log",
     "run './bookstore reconcile'"},
    {kReconciling, "a reconciliation is running or was interrupted",
     "wait for it, or run './bookstore reconcile' again"},
    {kDrill, "this shop is a restore drill, which sends no payments, e-mails or webhooks",
     "to replace the original, stop both shops and run './bookstore restore' with --take-over"},
};

}  // namespace

Closure make_closure(std::string_view code, std::string_view evidence) {
  Closure closure{std::string(code), std::string(code)};
  for (const ClosureText& text : kClosureTexts) {
    if (text.code != code) continue;
    closure.reason = text.problem;
    if (!evidence.empty()) closure.reason.append(" (").append(evidence).append(")");
    closure.reason.append(": ").append(text.remedy);
  }
  return closure;
}

}  // namespace bookstore::cluster_record

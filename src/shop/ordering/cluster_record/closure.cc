#include "cluster_record/closure.h"

namespace bookstore::cluster_record {
namespace {

struct ClosureText {
  std::string_view code, problem, remedy;
};

constexpr ClosureText kClosureTexts[] = {
    {kLogOlder, "the Raft log is older than the database",
     "start the members that have the current log; if there are none, run './bookstore reconcile'"},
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

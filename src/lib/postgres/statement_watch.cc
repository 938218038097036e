#include "postgres/statement_watch.h"

#include "telemetry/throttle.h"

namespace bookstore::postgres {
namespace {

constexpr size_t kPrefixBytesMax = 100;
constexpr base::DurationMs kSlowLogIntervalMs = 5'000;  // Log throttle, per statement.

}  // namespace

std::string statement_prefix(std::string_view sql) {
  std::string text;
  for (const char c : sql) {
    if (text.size() == kPrefixBytesMax) return text + "…";
    const bool blank = c == ' ' || c == '\n' || c == '\t';
    if (blank && (text.empty() || text.back() == ' ')) continue;
    text += blank ? ' ' : c;
  }
  return text;
}

void StatementWatch::log_slow() const {
  const std::string statement = statement_prefix(sql_);
  telemetry::Throttle("statement_slow", statement, kSlowLogIntervalMs)
      .log(telemetry::Level::kWarning,
           {{"duration_ms", std::to_string(clock_.steady_ms() - started_ms_)},
            {"statement", statement},
            {"other_statements", statements_ > 1 ? std::to_string(statements_ - 1) : ""}});
}

}  // namespace bookstore::postgres

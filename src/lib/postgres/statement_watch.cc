#include "postgres/statement_watch.h"

#include "telemetry/throttle.h"

namespace bookstore::postgres {
namespace {

constexpr size_t kBeginningMax = 100;
constexpr base::DurationMs kSlowEveryMs = 5'000;  // Log throttle, per statement.

}  // namespace

std::string beginning_of(std::string_view sql) {
  std::string text;
  for (const char c : sql) {
    if (text.size() == kBeginningMax) return text + "…";
    const bool blank = c == ' ' || c == '\n' || c == '\t';
    if (blank && (text.empty() || text.back() == ' ')) continue;
    text += blank ? ' ' : c;
  }
  return text;
}

void StatementWatch::tell() const {
  const std::string statement = beginning_of(sql_);
  telemetry::Throttle("statement_slow", statement, kSlowEveryMs)
      .log(telemetry::Level::kWarning,
           {{"duration_ms", std::to_string(clock_.steady_ms() - started_ms_)},
            {"statement", statement},
            {"other_statements", statements_ > 1 ? std::to_string(statements_ - 1) : ""}});
}

}  // namespace bookstore::postgres

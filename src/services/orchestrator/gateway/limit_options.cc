#include "orchestrator/gateway/limit_options.h"

#include "absl/strings/str_cat.h"
#include "configuration/option_table.h"

namespace bookstore::orchestrator {

LimitOptions::LimitOptions()
    : LimitOptions(configuration::options_of(configuration::kOrchestrator)) {}

LimitOptions::LimitOptions(const process::Options& values)
    : request_time{.per_minute = values.integer("request-time-rate"),
                   .burst = values.integer("request-time-burst")},
      client_concurrency(values.integer("client-concurrency")),
      client_connections(values.integer("client-connections")),
      client_streams(values.integer("client-streams")),
      order_streams(values.integer("order-streams")),
      streams(values.integer("streams")),
      connections(values.integer("connections")),
      client_limits(values.text("client-limits") == "on") {
  for (size_t kind = 0; kind < kRequestKinds; ++kind) {
    const std::string name(kRateLimitNames[kind]);
    rates[kind] = {.per_minute = values.integer(name + "-rate"),
                   .burst = values.integer(name + "-burst")};
  }
}

absl::Status LimitOptions::finalize() {
  if (streams > connections * 3 / 4) {
    return absl::InvalidArgumentError(
        absl::StrCat("--streams must be at most ", connections * 3 / 4,
                     ", three quarters of --connections; lower --streams or raise --connections"));
  }
  if (!client_limits) {
    rates.fill({});
    client_concurrency = client_connections = client_streams = 0;
  }
  return absl::OkStatus();
}

}  // namespace bookstore::orchestrator

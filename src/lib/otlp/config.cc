#include "otlp/config.h"

#include <unistd.h>

#include <algorithm>

#include "absl/strings/ascii.h"
#include "absl/strings/numbers.h"
#include "absl/strings/str_cat.h"
#include "absl/strings/str_split.h"
#include "absl/strings/strip.h"
#include "base/status.h"
#include "base/text/utf8.h"
#include "http/user_agent.h"

namespace bookstore::otlp {
namespace {

constexpr int64_t kDurationMaxMs = 3'600'000;
constexpr int64_t kQueueSpansMax = 1'000'000;

struct Variable {
  std::string name, value;

  // Enumerated values are case-insensitive.
  std::string keyword() const { return absl::AsciiStrToLower(value); }
  absl::Status invalid(const std::string& requirement) const {
    return absl::InvalidArgumentError(absl::StrCat(name, " must ", requirement));
  }
};

Variable variable(const Environment& environment, const std::string& name) {
  return {name, base::str(absl::StripAsciiWhitespace(environment(name)))};
}

// The variable for traces takes precedence over the one for all signals.
Variable exporter_variable(const Environment& environment, const std::string& suffix) {
  const Variable specific = variable(environment, "OTEL_EXPORTER_OTLP_TRACES_" + suffix);
  return specific.value.empty() ? variable(environment, "OTEL_EXPORTER_OTLP_" + suffix) : specific;
}

absl::Status read_integer(const Variable& from, int64_t max, int64_t& to) {
  if (from.value.empty() || (absl::SimpleAtoi(from.value, &to) && to >= 1 && to <= max))
    return absl::OkStatus();
  return from.invalid(absl::StrCat("be a whole number from 1 to ", max));
}

absl::Status read_file_name(const Variable& from, std::string& to) {
  to = from.value;
  if (to.empty() || access(to.c_str(), R_OK) == 0) return absl::OkStatus();
  return from.invalid("name a PEM file that this service can read");
}

// A control character could inject a header, and a collector rejects a batch with invalid UTF-8.
bool is_printable(const std::string& text) {
  return std::ranges::none_of(base::utf8::decode(text), [](char32_t code_point) {
    return code_point < ' ' || code_point == base::utf8::kReplacementCharacter;
  });
}

absl::Status read_pairs(const Variable& from, Attributes& to) {
  for (const absl::string_view item : absl::StrSplit(from.value, ',', absl::SkipWhitespace())) {
    const size_t equals = item.find('=');
    const auto part = [](absl::string_view text) {
      return http::percent_decode_leniently(base::str(absl::StripAsciiWhitespace(text)));
    };
    const std::string key = part(item.substr(0, equals)), value = part(item.substr(equals + 1));
    if (equals == absl::string_view::npos || key.empty() ||
        !is_printable(absl::StrCat(key, "=", value)))
      return from.invalid("have the form KEY=VALUE,KEY=VALUE, with percent-encoded printable text");
    to[key] = value;
  }
  return absl::OkStatus();
}

absl::Status read_url(const Variable& from, std::string& to) {
  to = from.value;
  if (from.name == "OTEL_EXPORTER_OTLP_ENDPOINT")
    to = absl::StrCat(absl::StripSuffix(from.value, "/"), "/v1/traces");
  if ((to.starts_with("http://") || to.starts_with("https://")) && http::parse_server_url(to))
    return absl::OkStatus();
  return from.invalid("be an http or https URL, such as http://collector:4318");
}

absl::Status read_connection(const Environment& environment, Config& config) {
  const auto get = [&](const char* suffix) { return exporter_variable(environment, suffix); };
  if (const Variable protocol = get("PROTOCOL");
      !protocol.value.empty() && protocol.keyword() != "http/protobuf") {
    return protocol.invalid(
        "be http/protobuf, the only supported protocol; collectors usually serve it on port 4318");
  }
  BOOKSTORE_RETURN_IF_ERROR(read_url(get("ENDPOINT"), config.url));
  BOOKSTORE_RETURN_IF_ERROR(read_pairs(get("HEADERS"), config.headers));
  BOOKSTORE_RETURN_IF_ERROR(read_integer(get("TIMEOUT"), kDurationMaxMs, config.timeout_ms));
  BOOKSTORE_RETURN_IF_ERROR(read_file_name(get("CERTIFICATE"), config.certificate_file));
  BOOKSTORE_RETURN_IF_ERROR(
      read_file_name(get("CLIENT_CERTIFICATE"), config.client_certificate_file));
  return read_file_name(get("CLIENT_KEY"), config.client_key_file);
}

absl::Status read_batching(const Environment& environment, Config& config) {
  const auto read = [&](const std::string& suffix, int64_t max, int64_t& to) {
    return read_integer(variable(environment, "OTEL_BSP_" + suffix), max, to);
  };
  base::DurationMs export_timeout_ms = 30'000;
  BOOKSTORE_RETURN_IF_ERROR(read("EXPORT_TIMEOUT", kDurationMaxMs, export_timeout_ms));
  config.timeout_ms = std::min(config.timeout_ms, export_timeout_ms);
  BOOKSTORE_RETURN_IF_ERROR(read("SCHEDULE_DELAY", kDurationMaxMs, config.schedule_delay_ms));
  BOOKSTORE_RETURN_IF_ERROR(read("MAX_QUEUE_SIZE", kQueueSpansMax, config.queue_spans_max));
  BOOKSTORE_RETURN_IF_ERROR(read("MAX_EXPORT_BATCH_SIZE", kQueueSpansMax, config.batch_spans_max));
  config.batch_spans_max = std::min(config.batch_spans_max, config.queue_spans_max);
  return absl::OkStatus();
}

// The prefix makes no difference, because a client's flag is never trusted and the flag of another
// service always is (telemetry/span.h).
absl::StatusOr<double> read_sample_ratio(const Environment& environment) {
  const Variable sampler = variable(environment, "OTEL_TRACES_SAMPLER");
  const std::string root = base::str(absl::StripPrefix(sampler.keyword(), "parentbased_"));
  if (sampler.value.empty() || root == "always_on") return 1.0;
  if (root == "always_off") return 0.0;
  if (root != "traceidratio") {
    return sampler.invalid(
        "be always_on, always_off or traceidratio, with or without the prefix parentbased_");
  }
  const Variable argument = variable(environment, "OTEL_TRACES_SAMPLER_ARG");
  double ratio = 1;
  if (argument.value.empty() ||
      (absl::SimpleAtod(argument.value, &ratio) && ratio >= 0 && ratio <= 1))
    return ratio;
  return argument.invalid("be a number from 0 to 1, such as 0.1");
}

absl::Status read_resource(const Environment& environment, Attributes& resource) {
  BOOKSTORE_RETURN_IF_ERROR(
      read_pairs(variable(environment, "OTEL_RESOURCE_ATTRIBUTES"), resource));
  const Variable service = variable(environment, "OTEL_SERVICE_NAME");
  if (!is_printable(service.value)) return service.invalid("be printable text");
  if (!service.value.empty()) resource["service.name"] = service.value;
  return absl::OkStatus();
}

}  // namespace

absl::StatusOr<std::optional<Config>> read_config(const Environment& environment,
                                                  Attributes resource) {
  const Variable exporter = variable(environment, "OTEL_TRACES_EXPORTER");
  if (exporter_variable(environment, "ENDPOINT").value.empty() || exporter.keyword() == "none" ||
      variable(environment, "OTEL_SDK_DISABLED").keyword() == "true" ||
      variable(environment, "OTEL_TRACES_SAMPLER").keyword() == "always_off") {
    return std::optional<Config>();
  }
  if (!exporter.value.empty() && exporter.keyword() != "otlp")
    return exporter.invalid("be otlp or none");
  Config config;
  config.resource = std::move(resource);
  BOOKSTORE_RETURN_IF_ERROR(read_connection(environment, config));
  BOOKSTORE_RETURN_IF_ERROR(read_batching(environment, config));
  BOOKSTORE_RETURN_IF_ERROR(read_resource(environment, config.resource));
  BOOKSTORE_ASSIGN_OR_RETURN(config.sample_ratio, read_sample_ratio(environment));
  return std::optional(std::move(config));
}

}  // namespace bookstore::otlp

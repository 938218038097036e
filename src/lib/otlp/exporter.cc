#include "otlp/exporter.h"

#include <unistd.h>

#include <algorithm>
#include <array>
#include <cstdlib>
#include <iterator>
#include <vector>

#include "absl/strings/str_cat.h"
#include "base/backoff.h"
#include "base/bytes.h"
#include "base/status.h"
#include "bookstore/otlp/v1/otlp.pb.h"
#include "telemetry/log.h"
#include "telemetry/trace.h"

namespace bookstore::otlp {

CollectorClient::CollectorClient(const Config& config, std::function<bool()> may_continue)
    : url_(config.url),
      agent_({.name = "bookstore-otlp/1",
              .may_continue = std::move(may_continue),
              .body_bytes_max = 64 << 10,
              .ca_file = config.certificate_file,
              .client_certificate_file = config.client_certificate_file,
              .client_key_file = config.client_key_file}) {
  for (const auto& [name, value] : config.headers) headers_.add(name, value);
}

absl::StatusOr<std::string> CollectorClient::post(const std::string& body,
                                                  base::DurationMs timeout_ms) {
  // OTLP allows duplicates after a lost response.
  http::Transfer transfer = agent_.send(
      {.method = "POST", .url = url_, .headers = headers_, .body = body, .may_resend = true},
      timeout_ms);
  if (transfer.failure == http::Transfer::Failure::kCancelled)
    return absl::UnavailableError("the collector did not respond before the shutdown");
  // The status counts even if the response body is too large.
  if (!transfer.ok() && transfer.failure != http::Transfer::Failure::kTooLarge)
    return absl::UnavailableError(transfer.reason);
  const int status = transfer.response.status;
  if (status / 100 == 2) return std::move(transfer.response.body);
  const std::string text = absl::StrCat("the collector returned HTTP status ", status);
  const bool retryable = status == 429 || status == 502 || status == 503 || status == 504;
  return retryable ? absl::UnavailableError(text) : absl::FailedPreconditionError(text);
}

namespace {

constexpr uint32_t kAttemptsMax = 3;
constexpr base::Backoff kExportBackoff{.initial_ms = 500};
constexpr base::DurationMs kFlushMs = 1'000;
constexpr int32_t kStatusError = 2;

void write_attribute(std::string_view key, const telemetry::SpanData::Value& value,
                     v1::KeyValue& to) {
  to.set_key(key.data(), key.size());
  if (const auto* number = std::get_if<int64_t>(&value)) {
    to.mutable_value()->set_int_value(*number);
  } else {
    to.mutable_value()->set_string_value(std::get<std::string>(value));
  }
}

void write_span(const telemetry::SpanData& span, v1::Span& to) {
  to.set_trace_id(base::from_hex(telemetry::trace_id(span.traceparent)));
  to.set_span_id(base::from_hex(telemetry::span_id(span.traceparent)));
  to.set_parent_span_id(base::from_hex(span.parent_span_id));
  to.set_name(span.name);
  to.set_kind(static_cast<int32_t>(span.kind));
  to.set_start_time_unix_nano(static_cast<uint64_t>(span.start_ns));
  to.set_end_time_unix_nano(static_cast<uint64_t>(span.end_ns));
  for (const auto& [key, value] : span.attributes)
    write_attribute(key, value, *to.add_attributes());
  if (span.failed) to.mutable_status()->set_code(kStatusError);
}

std::string encode_request(const Attributes& resource,
                           const std::vector<telemetry::SpanData>& spans) {
  google::protobuf::Arena arena;
  auto& request = *v1::ExportTraceServiceRequest::default_instance().New(&arena);
  v1::ResourceSpans& of_process = *request.add_resource_spans();
  for (const auto& [key, value] : resource)
    write_attribute(key, value, *of_process.mutable_resource()->add_attributes());
  v1::ScopeSpans& of_scope = *of_process.add_scope_spans();
  of_scope.mutable_scope()->set_name("bookstore");
  for (const telemetry::SpanData& span : spans) write_span(span, *of_scope.add_spans());
  return request.SerializeAsString();
}

size_t rejected_spans(const std::string& body, size_t sent) {
  v1::ExportTraceServiceResponse response;
  if (!response.ParseFromString(body)) return 0;
  return static_cast<size_t>(std::clamp<int64_t>(response.partial_success().rejected_spans(), 0,
                                                 static_cast<int64_t>(sent)));
}

telemetry::Counter& dropped_counter(telemetry::Registry& metrics, const std::string& reason) {
  return metrics.counter("bookstore_trace_spans_dropped_total",
                         "Spans that the collector did not receive or rejected.",
                         {{"reason", reason}});
}

}  // namespace

Exporter::Exporter(Config config, const base::Clock& clock, telemetry::Registry& metrics)
    : config_(std::move(config)),
      clock_(clock),
      exported_(metrics.counter("bookstore_trace_spans_exported_total",
                                "Spans that the collector accepted.")),
      dropped_queue_full_(dropped_counter(metrics, "queue_full")),
      dropped_export_failed_(dropped_counter(metrics, "export_failed")),
      dropped_rejected_(dropped_counter(metrics, "rejected")),
      failed_requests_(metrics.counter("bookstore_trace_export_failures_total",
                                       "Requests to the collector that failed.")),
      queue_size_(metrics.gauge("bookstore_trace_spans_queued", "Spans that wait for export.")),
      collector_(config_, [this] { return clock_.steady_ms() < flush_ends_ms_; }) {
  task_.start({.thread_name = "trace-export", .initial_delay_ms = config_.schedule_delay_ms},
              [this](const std::stop_token&) { return export_batch(); });
  telemetry::set_span_sink([this](telemetry::SpanData span) { add(std::move(span)); },
                           config_.sample_ratio);
}

Exporter::~Exporter() {
  telemetry::set_span_sink(nullptr);
  flush_ends_ms_ = clock_.steady_ms() + kFlushMs;
  task_.stop();
  while ((batch_.spans > 0 || queued() > 0) && clock_.steady_ms() < flush_ends_ms_) {
    export_batch();
    if (failing_) break;
  }
}

void Exporter::add(telemetry::SpanData span) {
  const std::lock_guard lock(mutex_);
  if (std::ssize(queue_) >= config_.queue_spans_max) return dropped_queue_full_.increment();
  queue_.push_back(std::move(span));
  queue_size_.set(static_cast<double>(queue_.size()));
  // A full batch must not shorten the backoff.
  if (std::ssize(queue_) == config_.batch_spans_max && !failing_) task_.wake();
}

size_t Exporter::queued() {
  const std::lock_guard lock(mutex_);
  return queue_.size();
}

Exporter::Batch Exporter::take_batch() {
  std::vector<telemetry::SpanData> spans;
  {
    const std::lock_guard lock(mutex_);
    const auto end =
        queue_.begin() + std::min<int64_t>(std::ssize(queue_), config_.batch_spans_max);
    spans.assign(std::make_move_iterator(queue_.begin()), std::make_move_iterator(end));
    queue_.erase(queue_.begin(), end);
    queue_size_.set(static_cast<double>(queue_.size()));
  }
  if (spans.empty()) return {};
  return {encode_request(config_.resource, spans), spans.size()};
}

base::DurationMs Exporter::export_batch() {
  if (batch_.spans == 0) batch_ = take_batch();
  if (batch_.spans == 0) return config_.schedule_delay_ms;
  const auto response = collector_.post(
      batch_.request, std::min(config_.timeout_ms, flush_ends_ms_ - clock_.steady_ms()));
  report(response.status());
  if (absl::IsUnavailable(response.status()) && ++batch_.attempts < kAttemptsMax)
    return kExportBackoff.delay_ms(batch_.attempts - 1);
  const size_t spans = std::exchange(batch_, {}).spans;
  if (!response.ok()) {
    dropped_export_failed_.increment(spans);
    return config_.schedule_delay_ms;
  }
  const size_t rejected = rejected_spans(*response, spans);
  dropped_rejected_.increment(rejected);
  exported_.increment(spans - rejected);
  return std::cmp_less(queued(), config_.batch_spans_max) ? config_.schedule_delay_ms : 0;
}

void Exporter::report(const absl::Status& status) {
  if (!status.ok()) failed_requests_.increment();
  if (failing_.exchange(!status.ok()) == !status.ok()) return;
  if (status.ok()) return telemetry::log(telemetry::Level::kInfo, "trace_export_recovered");
  telemetry::log(telemetry::Level::kWarning, "trace_export_failed",
                 {{"error", base::str(status.message())}});
}

absl::StatusOr<std::unique_ptr<Exporter>> start_exporter(const std::string& service,
                                                         const std::string& version,
                                                         const std::string& listen,
                                                         const base::Clock& clock,
                                                         telemetry::Registry& metrics) {
  std::array<char, 256> host{};
  gethostname(host.data(), host.size() - 1);
  const Attributes resource = {
      {"service.name", service},
      {"service.namespace", "bookstore"},
      {"service.version", version},
      {"service.instance.id", absl::StrCat(host.data(), ":", listen.substr(listen.rfind(':') + 1))},
      {"host.name", host.data()}};
  const auto environment = [](const std::string& name) -> std::string {
    const char* const value = std::getenv(name.c_str());
    return value == nullptr ? "" : value;
  };
  BOOKSTORE_ASSIGN_OR_RETURN(std::optional<Config> config, read_config(environment, resource));
  if (!config) return std::unique_ptr<Exporter>();
  telemetry::log(telemetry::Level::kInfo, "trace_export_started",
                 {{"sample_ratio", absl::StrCat(config->sample_ratio)}});
  return std::make_unique<Exporter>(*std::move(config), clock, metrics);
}

}  // namespace bookstore::otlp

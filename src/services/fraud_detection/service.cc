#include "fraud_detection/service.h"

#include <algorithm>
#include <utility>

#include "base/status.h"
#include "fraud_detection/assessment.h"
#include "rpc/call_context.h"
#include "rpc/clean_up.h"
#include "telemetry/log.h"

namespace bookstore::fraud_detection {
namespace {

namespace common = contracts::common;
namespace fraud = contracts::fraud;

constexpr int kReportOrdersMax = 256;
// An attempt is counted at the start time that the caller reports, but at most this far back.
constexpr base::DurationMs kEventAgeMaxMs = 60'000;

constexpr std::array<const char*, 3> kVerdictNames = {"approve", "review", "reject"};

fraud::Verdict to_proto(Verdict verdict) {
  switch (verdict) {
    case Verdict::kApprove:
      return fraud::VERDICT_APPROVE;
    case Verdict::kReview:
      return fraud::VERDICT_REVIEW;
    case Verdict::kReject:
      return fraud::VERDICT_REJECT;
  }
  return fraud::VERDICT_UNSPECIFIED;
}

std::string lower_case(std::string text) {
  std::transform(text.begin(), text.end(), text.begin(),
                 [](char c) { return c >= 'A' && c <= 'Z' ? static_cast<char>(c + 32) : c; });
  return text;
}

// `model` is the one that was passed to assess(), or null.
fraud::Scoring to_scoring(const Score& score, const RuleSet& rules, const Model* model) {
  fraud::Scoring scoring;
  scoring.set_by_model(model != nullptr);
  scoring.set_version(model != nullptr ? model->version : rules.version);
  scoring.set_score(score.value);
  scoring.set_verdict(to_proto(score.verdict));
  for (const std::string& code : score.forced_by) scoring.add_forced_by(code);
  for (size_t i = 0; i < std::min(kContributionsShown, score.contributions.size()); ++i) {
    fraud::Contribution& contribution = *scoring.add_contributions();
    contribution.set_code(score.contributions[i].reason);
    contribution.set_weight(score.contributions[i].value);
  }
  return scoring;
}

}  // namespace

Service::Service(Config config, Dependencies dependencies)
    : clock_(dependencies.clock),
      keys_(dependencies.fraud_key),
      rules_(dependencies.rules),
      ip_countries_(dependencies.ip_countries),
      counters_(config.counters),
      shadow_differs_(dependencies.metrics.counter(
          "bookstore_fraud_shadow_differs_total",
          "Orders for which the shadow rules or model gave a different verdict.")),
      declines_(dependencies.metrics.counter("bookstore_fraud_declines_total",
                                             "Card declines added to the velocity counters.")),
      degraded_(
          dependencies.metrics.counter("bookstore_fraud_scored_degraded_total",
                                       "Orders scored while the attempt history was unavailable.")),
      reloads_(dependencies.metrics.counter("bookstore_fraud_rules_reloads_total",
                                            "Rules file reloads, by result.",
                                            {{"result", "applied"}})),
      rejected_reloads_(dependencies.metrics.counter("bookstore_fraud_rules_reloads_total",
                                                     "Rules file reloads, by result.",
                                                     {{"result", "rejected"}})) {
  telemetry::Registry& metrics = dependencies.metrics;
  for (size_t verdict = 0; verdict < kVerdictNames.size(); ++verdict) {
    const telemetry::Labels label = {{"verdict", kVerdictNames[verdict]}};
    scored_[verdict] =
        &metrics.counter("bookstore_fraud_scored_total", "Orders scored, by verdict.", label);
    shadow_scored_[verdict] =
        &metrics.counter("bookstore_fraud_shadow_scored_total",
                         "Orders scored by the shadow rules or model, by verdict.", label);
  }
  telemetry::Gauge& subjects =
      metrics.gauge("bookstore_fraud_counted_subjects",
                    "Cards, e-mails, addresses, networks and recipients in the velocity counters.");
  telemetry::Gauge& intents = metrics.gauge("bookstore_fraud_counted_intents",
                                            "Purchase intents kept to deduplicate retries.");
  telemetry::Counter& evictions =
      metrics.counter("bookstore_fraud_counters_evicted_total",
                      "Subjects and intents evicted from the velocity counters.");
  metrics.on_collect([this, &subjects, &intents, &evictions] {
    const std::lock_guard lock(counters_mutex_);
    subjects.set(static_cast<double>(counters_.subject_count()));
    intents.set(static_cast<double>(counters_.intent_count()));
    evictions.raise_to(counters_.evictions());
  });
}

// The handlers never block, so they run on the thread that receives the call.
void Service::register_on(rpc::Server& server) {
  server.handle_async(fraud::kInit, [this](const auto& call, const InitRequest& request,
                                           const auto& respond) { respond(init(*call, request)); });
  server.handle_async(fraud::kReport, [this](const auto&, const ReportRequest& request,
                                             const auto& respond) { respond(report(request)); });
}

void Service::load(const History::Page& page) {
  const std::lock_guard lock(counters_mutex_);
  for (const Attempt& attempt : page.attempts) counters_.record(attempt);
  for (const auto& [order, at_ms] : page.declined_orders) counters_.decline(order, at_ms);
}

void Service::on_rules_reloaded(const absl::Status& status) {
  if (status.ok()) {
    reloads_.increment();
    telemetry::log(telemetry::Level::kInfo, "fraud_rules_reloaded",
                   {{"version", rules_.rules()->version}});
  } else {
    rejected_reloads_.increment();
    telemetry::log(telemetry::Level::kError, "fraud_rules_rejected",
                   {{"error", rules_.load_error()}});
  }
}

base::WallMs Service::counter_time_ms() const {
  return started_wall_ms_ + (clock_.steady_ms() - started_ms_);
}

Attempt Service::attempt_of(const InitRequest& request) const {
  const base::DurationMs age_ms =
      std::clamp<base::DurationMs>(clock_.wall_ms() - request.issued_at_ms(), 0, kEventAgeMaxMs);
  const auto ip = base::IpAddress::parse(request.client_ip());
  // Published test cards and local IP addresses do not identify a shopper and are not counted.
  const bool counts_card = !is_public_test_card(request.card_bin());
  const bool counts_network = ip && !ip->is_local();
  return {.intent = SubjectKeys::from_hmac(request.intent()),
          .order_key = keys_.order(request.order().order_id()),
          .at_ms = counter_time_ms() - age_ms,
          .keys = {counts_card ? keys_.card(request.card_fingerprint()) : kNoSubject,
                   keys_.email(request.customer_email()), keys_.address(request.billing_address()),
                   counts_network ? keys_.network(*ip) : kNoSubject,
                   request.has_shipping_address()
                       ? keys_.recipient(request.recipient_name(), request.shipping_address())
                       : kNoSubject},
          .currency = pack_currency(request.amount().currency()),
          .amount_minor = request.amount().minor()};
}

absl::StatusOr<Service::InitReply> Service::init(const rpc::ServerCall& call,
                                                 const InitRequest& request) {
  if (absl::Status status = rpc::check_same_order(call, request.order()); !status.ok())
    return status;
  const Attempt attempt = attempt_of(request);
  {
    const std::lock_guard lock(counters_mutex_);
    counters_.record(attempt);
  }
  if (history_ != nullptr) history_->record(attempt);
  InitReply reply;
  *reply.mutable_score() = score_order(request, attempt);
  call.order().record("scored");
  return reply;
}

Service::OrderScore Service::score_order(const InitRequest& request, const Attempt& attempt) {
  static const auto nothing_stored = std::make_shared<const StoredState::Snapshot>();
  const auto stored = stored_ != nullptr ? stored_->snapshot() : nothing_stored;
  const std::shared_ptr<const RuleSet> rules = rules_.rules();
  store::Assessment assessment{.order_id = request.order().order_id(),
                               .at_ms = attempt.at_ms,
                               .keys = attempt.keys,
                               .features = features_of(request, attempt, stored->evidence, *rules)};
  const Score score = assess(assessment.features, *rules, stored->active.get());
  scored_[static_cast<size_t>(score.verdict)]->increment();
  assessment.active = to_scoring(score, *rules, stored->active.get());
  // A shadow model takes precedence over shadow rules. Those run with the active model, as they
  // would after replacing the rules.
  if (const auto shadow_rules = stored->shadow ? rules : rules_.shadow()) {
    const Model* const model = (stored->shadow ? stored->shadow : stored->active).get();
    const Score shadow = assess(assessment.features, *shadow_rules, model);
    shadow_scored_[static_cast<size_t>(shadow.verdict)]->increment();
    if (shadow.verdict != score.verdict) shadow_differs_.increment();
    assessment.shadow = to_scoring(shadow, *shadow_rules, model);
  }
  OrderScore reply;
  reply.set_verdict(to_proto(score.verdict));
  reply.set_score(score.value);
  *reply.mutable_reasons() = assessment.active.forced_by();
  if (score.forced_by.empty()) {
    for (const Contribution& one : score.contributions) reply.add_reasons(one.reason);
  }
  reply.set_rules_version(assessment.active.version());
  if (writer_ != nullptr) writer_->add(std::move(assessment));
  if (history_ != nullptr && !history_->degraded_reason().empty()) {
    reply.set_counters_degraded(true);
    degraded_.increment();
  }
  return reply;
}

absl::StatusOr<Service::ReportReply> Service::report(const ReportRequest& request) {
  if (request.declined_order_ids_size() > kReportOrdersMax) {
    return rpc::make_error(absl::StatusCode::kInvalidArgument, "too_many_orders",
                           "a report may contain at most 256 orders");
  }
  ReportReply reply;
  const base::WallMs now_ms = counter_time_ms();
  for (const std::string& order_id : request.declined_order_ids()) {
    const uint64_t order = keys_.order(order_id);
    uint64_t intent = 0;
    {
      const std::lock_guard lock(counters_mutex_);
      if (!counters_.decline(order, now_ms)) continue;
      intent = counters_.intent_of(order);
    }
    if (history_ != nullptr) history_->decline({intent, now_ms});
    declines_.increment();
    reply.set_counted(reply.counted() + 1);
  }
  return reply;
}

Features Service::features_of(const InitRequest& request, const Attempt& attempt,
                              const EvidenceIndex& evidence, const RuleSet& rules) {
  const std::string email = lower_case(request.customer_email());
  Order order{.email = email,
              .country = request.billing_address().country(),
              .shipping_country = request.shipping_address().country(),
              .currency = request.amount().currency(),
              .amount_minor = request.amount().minor(),
              .express = request.shipping_class() == common::SHIPPING_CLASS_EXPRESS,
              .card_bin = request.card_bin(),
              .at_ms = attempt.at_ms,
              .known_card = request.known_card(),
              .card_country = request.card_country()};
  for (const common::OrderLine& line : request.lines()) {
    order.quantity_max = std::max(order.quantity_max, line.quantity());
    order.items += line.quantity();
  }
  if (const auto ip = base::IpAddress::parse(request.client_ip())) {
    order.ip_country = ip_countries_.country_of(*ip);
  }
  Counts counts;
  {
    const std::lock_guard lock(counters_mutex_);
    counts = counters_.get_counts(attempt, counter_time_ms());
  }
  // A mistyped card has no fingerprint and costs no card budget. Its order fails in any case, and
  // the error must not reveal a label or a list entry.
  if (request.card_fingerprint().empty())
    return fraud_detection::features_of(order, counts, {}, rules.rates);
  // Labels and list entries carry wall-clock times.
  return fraud_detection::features_of(order, counts, evidence.find(attempt.keys, clock_.wall_ms()),
                                      rules.rates);
}

}  // namespace bookstore::fraud_detection

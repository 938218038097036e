#include "fraud_detection/state/stored_state.h"

#include <utility>

#include "base/status.h"
#include "fraud_detection/learning/model_file.h"
#include "fraud_detection/store/assessments.h"
#include "fraud_detection/store/labels.h"
#include "fraud_detection/store/lists.h"
#include "postgres/decode.h"
#include "postgres/outage_log.h"
#include "telemetry/log.h"

namespace bookstore::fraud_detection {
namespace {

constexpr base::DurationMs kRevisionPollMs = 1'000;
constexpr base::DurationMs kReloadTimeoutMs = 5'000;

constexpr postgres::Statement kRevision{
    "SELECT coalesce(max(token::text), '') FROM fraud.revision"};

postgres::OutageLog& reload_outages() {
  static auto& log = *new postgres::OutageLog("fraud_reload_failed", "fraud_reload_resumed");
  return log;
}

// The store returns only entries whose list and subject are specified.
ListEntry to_list_entry(const store::StoredEntry& stored) {
  const bool blocks = stored.entry.list() == contracts::fraud::LIST_KIND_BLOCK;
  return {.list = blocks ? List::kBlock : List::kAllow,
          .subject = static_cast<Subject>(stored.entry.subject() - 1),
          .key = stored.key,
          .expires_ms = stored.entry.expires_at_ms()};
}

std::string version_or_none(const std::shared_ptr<const Model>& model) {
  return model ? model->version : "none";
}

}  // namespace

StoredState::StoredState(postgres::Pool& pool, telemetry::Registry& metrics)
    : pool_(pool),
      frauds_(metrics.gauge("bookstore_fraud_confirmed_frauds",
                            "Fraud labels held in memory for scoring.")),
      list_entries_(metrics.gauge("bookstore_fraud_list_entries",
                                  "Entries of the block list and the allow list.")),
      model_active_(metrics.gauge("bookstore_fraud_model_active",
                                  "1 if a model determines verdicts, 0 if the rules do.")),
      failures_(metrics.counter("bookstore_fraud_store_failures_total",
                                "Failures to reload or expire labels, lists and models.")) {}

void StoredState::start() {
  task_.start({.thread_name = "stored_state"}, [this](const std::stop_token&) { return poll(); });
}

base::DurationMs StoredState::poll() {
  const base::Clock& clock = pool_.clock();
  if (!refresh(base::Deadline::after(clock, kReloadTimeoutMs)).ok()) return kRevisionPollMs;
  if (clock.steady_ms() < next_sweep_ms_) return kRevisionPollMs;
  const auto deleted =
      store::delete_expired(pool_, clock.wall_ms(), base::Deadline::after(clock, kReloadTimeoutMs));
  if (!deleted.ok()) failures_.increment();
  if (deleted.value_or(0) == 0) next_sweep_ms_ = clock.steady_ms() + kMinuteMs;
  return kRevisionPollMs;
}

absl::Status StoredState::refresh(base::Deadline deadline) {
  const std::lock_guard refreshing(refresh_mutex_);
  const absl::Status status = reload_if_changed(deadline);
  reload_outages().record("", status, pool_.clock().steady_ms());
  if (!status.ok()) failures_.increment();
  const std::lock_guard lock(mutex_);
  database_error_ =
      status.ok() ? "" : "reading the labels, lists and models: " + base::str(status.message());
  return status;
}

absl::Status StoredState::reload_if_changed(base::Deadline deadline) {
  // The revision is read first, so a change during the reload causes another reload.
  BOOKSTORE_ASSIGN_OR_RETURN(const auto token,
                             postgres::one<std::string>(pool_.query(kRevision, {}, deadline)));
  if (!token.empty() && token == revision_) return absl::OkStatus();
  BOOKSTORE_ASSIGN_OR_RETURN(const auto frauds,
                             store::read_confirmed_frauds(pool_, kFraudsMax, deadline));
  BOOKSTORE_ASSIGN_OR_RETURN(
      auto entries, store::read_list_entries(pool_, INT64_MAX, store::kListEntriesMax, deadline));
  std::erase_if(entries, [](const auto& stored) { return !stored.entry.damage().empty(); });
  BOOKSTORE_ASSIGN_OR_RETURN(const auto models, store::read_models(pool_, deadline));
  auto next = std::make_shared<Snapshot>();
  for (const ConfirmedFraud& confirmed : frauds) next->evidence.add(confirmed);
  for (const store::StoredEntry& entry : entries) next->evidence.add(to_list_entry(entry));
  std::string model_error = load_models(models, *next);
  frauds_.set(static_cast<double>(frauds.size()));
  list_entries_.set(static_cast<double>(entries.size()));
  model_active_.set(next->active ? 1 : 0);
  revision_ = token;
  const auto previous = snapshot();  // Freed after the lock is released.
  const std::lock_guard lock(mutex_);
  snapshot_ = std::move(next);
  model_error_ = std::move(model_error);
  return absl::OkStatus();
}

std::string StoredState::load_models(const std::vector<store::StoredModel>& models,
                                     Snapshot& next) {
  const Snapshot& previous = *snapshot_;
  std::string error;
  for (const store::StoredModel& stored : models) {
    if (stored.state == contracts::fraud::MODEL_STATE_RETIRED) continue;
    const auto role = stored.state == contracts::fraud::MODEL_STATE_ACTIVE ? &Snapshot::active
                                                                           : &Snapshot::shadow;
    auto model = parse_model(stored.document);
    next.*role = model.ok() ? std::make_shared<const Model>(*model) : previous.*role;
    if (!model.ok())
      error = "model " + stored.version + " is invalid: " + base::str(model.status().message());
  }
  if (!error.empty() && error != model_error_)
    telemetry::log(telemetry::Level::kError, "fraud_model_rejected", {{"error", error}});
  const std::string active = version_or_none(next.active), shadow = version_or_none(next.shadow);
  if (active != version_or_none(previous.active) || shadow != version_or_none(previous.shadow)) {
    telemetry::log(telemetry::Level::kInfo, "fraud_models_loaded",
                   {{"active", active}, {"shadow", shadow}});
  }
  return error;
}

std::shared_ptr<const StoredState::Snapshot> StoredState::snapshot() const {
  const std::lock_guard lock(mutex_);
  return snapshot_;
}

std::string StoredState::degraded_reason() const {
  const std::lock_guard lock(mutex_);
  return database_error_.empty() ? model_error_ : database_error_;
}

}  // namespace bookstore::fraud_detection

#include "suggestions/weight_store.h"

#include "base/status.h"
#include "json/json.h"
#include "postgres/decode.h"
#include "telemetry/log.h"

namespace bookstore::suggestions {
namespace {

constexpr postgres::Statement kLoadWeights{
    "SELECT document, source, stored_at FROM suggestions.ranking_weights"};
constexpr postgres::Statement kStoreWeights{
    "INSERT INTO suggestions.ranking_weights (document, source) VALUES ($1, $2) "
    "ON CONFLICT (only_row) DO UPDATE SET document = $1, source = $2, stored_at = now()"};
constexpr postgres::Statement kResetWeights{"DELETE FROM suggestions.ranking_weights"};

struct WeightsRow {
  std::string document, source;
  base::WallMs stored_at_ms = 0;
};
BOOST_DESCRIBE_STRUCT(WeightsRow, (), (document, source, stored_at_ms))

}  // namespace

absl::StatusOr<std::optional<StoredWeights>> load_weights(postgres::Pool& pool,
                                                          base::Deadline deadline) {
  BOOKSTORE_ASSIGN_OR_RETURN(const auto rows, pool.query(kLoadWeights, {}, deadline));
  if (rows.empty()) return std::nullopt;
  BOOKSTORE_ASSIGN_OR_RETURN(const auto row, postgres::one<WeightsRow>(rows));
  const auto weights = parse_weights(row.document);
  if (!weights.ok()) {
    return base::annotate(weights.status(),
                          "the stored weights are invalid ('suggestions weights reset' deletes "
                          "them)");
  }
  return StoredWeights{*weights, row.source, row.stored_at_ms};
}

absl::Status store_weights(postgres::Pool& pool, const Weights& weights, const std::string& source,
                           base::Deadline deadline) {
  return pool.query(kStoreWeights, {json::write(weights_json(weights)), source}, deadline).status();
}

absl::Status reset_weights(postgres::Pool& pool, base::Deadline deadline) {
  return pool.query(kResetWeights, {}, deadline).status();
}

size_t ActiveWeights::add_query(postgres::Batch& batch) {
  return batch.add(kLoadWeights, {});
}

Weights ActiveWeights::update(const postgres::Result& rows) {
  const auto document = postgres::maybe_one<std::string>(rows).value_or(std::nullopt);
  const std::lock_guard lock(mutex_);
  if (document == document_) return weights_;
  document_ = document;
  const absl::StatusOr<Weights> parsed = document ? parse_weights(*document) : default_weights();
  if (parsed.ok()) {
    weights_ = *parsed;
  } else {
    telemetry::log(telemetry::Level::kWarning, "ranking_weights_invalid",
                   {{"error", base::describe(parsed.status())}});
  }
  return weights_;
}

}  // namespace bookstore::suggestions

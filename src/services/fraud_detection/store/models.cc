#include "fraud_detection/store/models.h"

#include "fraud_detection/store/sql.h"
#include "postgres/decode.h"

namespace bookstore::fraud_detection::store {

BOOST_DESCRIBE_STRUCT(StoredModel, (),
                      (version, document, created_by, created_at_ms, state_changed_at_ms))

namespace {

constexpr std::array<std::string_view, 3> kModelStates = {"shadow", "active", "retired"};
constexpr char kModelColumns[] =
    "version, document, state, created_by, created_at_ms, state_changed_at_ms";

constexpr postgres::JoinedStatement kAllModels{
    "SELECT ", kModelColumns, " FROM fraud.model ORDER BY created_at_ms DESC, version"};
constexpr postgres::JoinedStatement kModelOfVersion{"SELECT ", kModelColumns,
                                                    " FROM fraud.model WHERE version = $1"};
constexpr postgres::Statement kRetireModel{
    "UPDATE fraud.model SET state = 'retired', state_changed_at_ms = $2 WHERE state = $1"
    " RETURNING version"};
constexpr postgres::Statement kDeleteOldModels{
    "DELETE FROM fraud.model WHERE version IN (SELECT version FROM fraud.model"
    " WHERE state = 'retired' ORDER BY state_changed_at_ms DESC, version OFFSET $1)"};
constexpr postgres::Statement kInsertShadowModel{
    "INSERT INTO fraud.model VALUES ($1, $2, 'shadow', $3, $4, $4)"
    " ON CONFLICT (version) DO UPDATE SET state = 'shadow', state_changed_at_ms = $4"};
constexpr postgres::Statement kActivateModel{
    "UPDATE fraud.model SET state = 'active', state_changed_at_ms = $2 WHERE version = $1"};

StoredModel stored_model_of(const postgres::Row& row) {
  auto model = postgres::as<StoredModel>(row);
  model.state = value_of<contracts::fraud::ModelState>(row.raw("state"), kModelStates);
  return model;
}

// Returns the version of the model that was in `state`, or an empty string.
absl::StatusOr<std::string> retire(postgres::Transaction& transaction, const char* state,
                                   base::WallMs now_ms) {
  BOOKSTORE_ASSIGN_OR_RETURN(const auto rows, transaction.query(kRetireModel, {state, now_ms}));
  return rows.empty() ? std::string() : postgres::one<std::string>(rows);
}

// Like change(), and then deletes the retired models beyond the limit.
template <class Work>
absl::Status change_models(postgres::Pool& pool, base::Deadline deadline, Work work) {
  return change(pool, deadline, [&](postgres::Transaction& transaction) {
    BOOKSTORE_RETURN_IF_ERROR(work(transaction, pool.clock().wall_ms()));
    return transaction.query(kDeleteOldModels, {kRetiredModelsMax}).status();
  });
}

}  // namespace

absl::StatusOr<std::vector<StoredModel>> read_models(postgres::Pool& pool,
                                                     base::Deadline deadline) {
  return postgres::all(pool.query(kAllModels, {}, deadline), stored_model_of);
}

absl::Status add_shadow_model(postgres::Pool& pool, const std::string& version,
                              const std::string& document, const std::string& created_by,
                              base::Deadline deadline) {
  return change_models(pool, deadline, [&](auto& transaction, base::WallMs now_ms) -> absl::Status {
    BOOKSTORE_ASSIGN_OR_RETURN(
        const auto stored,
        postgres::maybe_one(transaction.query(kModelOfVersion, {version}), stored_model_of));
    if (stored && stored->document != document) {
      return absl::AlreadyExistsError("a different model is stored as version " + version +
                                      "; choose another version");
    }
    if (stored && stored->state != contracts::fraud::MODEL_STATE_RETIRED) return absl::OkStatus();
    BOOKSTORE_RETURN_IF_ERROR(retire(transaction, "shadow", now_ms).status());
    return transaction.query(kInsertShadowModel, {version, document, created_by, now_ms}).status();
  });
}

absl::StatusOr<std::string> promote_model(postgres::Pool& pool, const std::string& version,
                                          base::Deadline deadline) {
  std::string previous;
  const auto promote = [&](auto& transaction, base::WallMs now_ms) -> absl::Status {
    BOOKSTORE_ASSIGN_OR_RETURN(
        const auto stored,
        postgres::maybe_one(transaction.query(kModelOfVersion, {version}), stored_model_of));
    if (!stored) return absl::NotFoundError("no model is stored as version " + version);
    previous = version;
    if (stored->state == contracts::fraud::MODEL_STATE_ACTIVE) return absl::OkStatus();
    BOOKSTORE_ASSIGN_OR_RETURN(previous, retire(transaction, "active", now_ms));
    return transaction.query(kActivateModel, {version, now_ms}).status();
  };
  BOOKSTORE_RETURN_IF_ERROR(change_models(pool, deadline, promote));
  return previous;
}

absl::StatusOr<std::string> demote_model(postgres::Pool& pool, base::Deadline deadline) {
  std::string previous;
  const auto demote = [&](auto& transaction, base::WallMs now_ms) -> absl::Status {
    BOOKSTORE_ASSIGN_OR_RETURN(previous, retire(transaction, "active", now_ms));
    return absl::OkStatus();
  };
  BOOKSTORE_RETURN_IF_ERROR(change_models(pool, deadline, demote));
  return previous;
}

}  // namespace bookstore::fraud_detection::store

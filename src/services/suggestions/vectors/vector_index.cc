#include "suggestions/vectors/vector_index.h"

#include <algorithm>

#include "absl/strings/str_cat.h"
#include "base/bytes.h"
#include "base/check.h"
#include "base/status.h"
#include "postgres/decode.h"
#include "telemetry/log.h"

namespace bookstore::suggestions {
namespace {

constexpr char kSchema[] = "suggestions.";
constexpr base::DurationMs kQueryTimeoutMs = 10'000;
// Size of one halfvec with its HNSW links, plus headroom.
constexpr uint64_t kBytesPerVector = 1'400;
constexpr uint64_t kMemoryMinMb = 64, kMemoryMaxMb = 2'000;

constexpr postgres::Statement kUsable{
    "SELECT i.indisvalid AND c.opcname = 'halfvec_ip_ops' AS usable, "
    " EXISTS (SELECT FROM pg_stat_progress_create_index p WHERE p.index_relid = i.indexrelid) "
    "  AS being_made "
    "FROM pg_index i JOIN pg_opclass c ON c.oid = i.indclass[0] "
    "WHERE i.indexrelid = to_regclass($1)"};

struct HnswState {
  bool usable = false, being_made = false;
};
BOOST_DESCRIBE_STRUCT(HnswState, (), (usable, being_made))

constexpr postgres::Statement kOwnsEmbeddings{
    "SELECT pg_has_role(relowner, 'USAGE') AS owns FROM pg_class "
    "WHERE oid = 'suggestions.book_embedding'::regclass"};
constexpr postgres::Statement kDropIndex{"SELECT suggestions.drop_vector_index($1) AS dropped"};
constexpr postgres::Statement kCreateIndex{
    "SELECT suggestions.create_vector_index($1, $2, $3, $4)"};

// Each first drops the invalid index that an interrupted build leaves behind.
absl::Status build_concurrently(postgres::Connection& session, const std::string& name,
                                const std::string& model_revision, base::Deadline deadline) {
  BOOKSTORE_RETURN_IF_ERROR(
      session.run(absl::StrCat("DROP INDEX CONCURRENTLY IF EXISTS ", kSchema, name), deadline));
  return session.run(
      absl::StrCat("CREATE INDEX CONCURRENTLY ", name,
                   " ON suggestions.book_embedding USING hnsw "
                   "((embedding::halfvec(384)) halfvec_ip_ops) WITH (m = ",
                   VectorIndex::kLinks, ", ef_construction = ", VectorIndex::kEfConstruction,
                   ") WHERE model_revision = '", model_revision, "'"),
      deadline);
}

absl::Status build_through_functions(postgres::Connection& session, const std::string& name,
                                     const std::string& model_revision, base::Deadline deadline) {
  BOOKSTORE_ASSIGN_OR_RETURN(const bool dropped,
                             postgres::one<bool>(session.query(kDropIndex, {name}, deadline)));
  if (!dropped) return absl::AlreadyExistsError("another build is running");
  return session
      .query(kCreateIndex,
             {name, model_revision, VectorIndex::kLinks, VectorIndex::kEfConstruction}, deadline)
      .status();
}

std::string name_of(const std::string& model_revision) {
  return absl::StrCat("book_near_", absl::Hex(base::hash64(model_revision), absl::kZeroPad16));
}

}  // namespace

bool is_valid_revision(const std::string& model_revision) {
  const auto plain = [](char c) {
    return (c >= 'a' && c <= 'z') || (c >= 'A' && c <= 'Z') || (c >= '0' && c <= '9') || c == '.' ||
           c == '_' || c == ':' || c == '-' || c == '+' || c == '/';
  };
  return !model_revision.empty() && model_revision.size() <= 200 &&
         std::all_of(model_revision.begin(), model_revision.end(), plain);
}

void check_revision(const std::string& model_revision) {
  BOOKSTORE_CHECK(is_valid_revision(model_revision), model_revision);
}

VectorIndex::VectorIndex(std::string conninfo, std::string model_revision, const base::Clock& clock)
    : conninfo_(std::move(conninfo)),
      model_revision_(std::move(model_revision)),
      name_(name_of(model_revision_)),
      clock_(clock) {}

absl::StatusOr<bool> VectorIndex::usable() const {
  const auto deadline = base::Deadline::after(clock_, kQueryTimeoutMs);
  BOOKSTORE_ASSIGN_OR_RETURN(auto session, postgres::Connection::open(conninfo_, clock_, deadline));
  return usable(*session, model_revision_, deadline);
}

absl::StatusOr<bool> VectorIndex::usable(postgres::Connection& connection,
                                         const std::string& model_revision,
                                         base::Deadline deadline) {
  BOOKSTORE_ASSIGN_OR_RETURN(
      const auto rows, connection.query(kUsable, {kSchema + name_of(model_revision)}, deadline));
  BOOKSTORE_ASSIGN_OR_RETURN(const auto state, postgres::maybe_one<HnswState>(rows));
  return state && state->usable;
}

absl::Status VectorIndex::build(uint64_t vector_count, int workers) const {
  const auto deadline = base::Deadline::after(clock_, kBuildTimeoutMs);
  BOOKSTORE_ASSIGN_OR_RETURN(auto session, postgres::Connection::open(conninfo_, clock_, deadline));
  BOOKSTORE_ASSIGN_OR_RETURN(const auto rows, session->query(kUsable, {kSchema + name_}, deadline));
  BOOKSTORE_ASSIGN_OR_RETURN(const auto state, postgres::maybe_one<HnswState>(rows));
  if (state && (state->usable || state->being_made)) return absl::OkStatus();
  const uint64_t memory_mb =
      std::clamp(vector_count * kBytesPerVector >> 20, kMemoryMinMb, kMemoryMaxMb);
  BOOKSTORE_RETURN_IF_ERROR(session->run(
      absl::StrCat("SET statement_timeout = 0; SET maintenance_work_mem = '", memory_mb, "MB'"),
      deadline));
  BOOKSTORE_ASSIGN_OR_RETURN(const bool owns,
                             postgres::one<bool>(session->query(kOwnsEmbeddings, {}, deadline)));
  const auto build_index = owns ? build_concurrently : build_through_functions;
  const base::SteadyMs started_ms = clock_.steady_ms();
  absl::Status status;
  for (const int worker_count : {workers, 0}) {
    BOOKSTORE_RETURN_IF_ERROR(session->run(
        absl::StrCat("SET max_parallel_maintenance_workers = ", worker_count), deadline));
    status = build_index(*session, name_, model_revision_, deadline);
    if (absl::IsAlreadyExists(status)) return absl::OkStatus();
    if (status.ok() || status.code() != absl::StatusCode::kResourceExhausted) break;
  }
  if (status.ok()) {
    telemetry::log(telemetry::Level::kInfo, "vector_index_built",
                   {{"name", name_},
                    {"vectors", std::to_string(vector_count)},
                    {"ms", std::to_string(clock_.steady_ms() - started_ms)}});
  }
  return base::annotate(status, "building the HNSW index");
}

}  // namespace bookstore::suggestions

#include "suggestions/vectors/integrity_check.h"

#include <charconv>
#include <vector>

#include "absl/strings/str_cat.h"
#include "base/status.h"
#include "postgres/decode.h"

namespace bookstore::suggestions {
namespace {

// Minimum similarity of a vector to itself. Half-precision rounding causes a smaller error.
constexpr double kSelfSimilarityMin = 0.9999;
constexpr size_t kNearest = 10;

constexpr postgres::Statement kOperatorClass{
    "SELECT EXISTS (SELECT FROM pg_opclass c JOIN pg_am a ON a.oid = c.opcmethod "
    " WHERE c.opcname = 'halfvec_ip_ops' AND a.amname = 'hnsw') AS there"};
// Reads only the primary key index.
constexpr postgres::Statement kCount{
    "SELECT count(*) AS vectors FROM suggestions.book_embedding WHERE model_revision = $1"};
constexpr postgres::Statement kRead{
    "SELECT count(*) AS read, coalesce(max(book_id), '') AS last, "
    " count(*) FILTER (WHERE abs(vector_norm(embedding) - 1) > 1e-3) AS not_unit "
    "FROM (SELECT book_id, embedding FROM suggestions.book_embedding "
    " WHERE model_revision = $1 AND book_id > $2 ORDER BY book_id LIMIT $3) vectors"};
constexpr postgres::Statement kCanary{
    "SELECT embedding::text AS embedding FROM suggestions.book_embedding "
    "WHERE model_revision = $1 AND book_id > $2 ORDER BY book_id LIMIT $3"};

struct CheckedVectors {
  int64_t read = 0, not_unit = 0;
  std::string last;
};
BOOST_DESCRIBE_STRUCT(CheckedVectors, (), (read, not_unit, last))

std::vector<float> read_vector(std::string_view text) {
  std::vector<float> vector;
  const char* at = text.data() + 1;  // Skips the opening bracket.
  const char* const end = text.data() + text.size();
  for (float value = 0; at < end; ++at) {
    at = std::from_chars(at, end, value).ptr;
    vector.push_back(value);
  }
  return vector;
}

}  // namespace

absl::StatusOr<std::string> IntegrityCheck::run(const Store::IndexStatus& expected,
                                                base::Deadline deadline) {
  const std::string& revision = search_.model_revision();
  std::vector<postgres::Result> results;
  {  // Releases the connection before search_for() acquires one.
    BOOKSTORE_ASSIGN_OR_RETURN(const auto lease, pool_.acquire(deadline));
    postgres::Batch batch(*lease);
    batch.add(kOperatorClass, {});
    batch.add(kCount, {revision});
    batch.add(kRead, {revision, after_, kReadMax});
    batch.add(kCanary, {revision, after_, kCanaries});
    BOOKSTORE_ASSIGN_OR_RETURN(results, batch.run(deadline));
  }
  BOOKSTORE_ASSIGN_OR_RETURN(const bool has_operator_class, postgres::one<bool>(results[0]));
  BOOKSTORE_ASSIGN_OR_RETURN(const auto vectors, postgres::one<uint64_t>(results[1]));
  BOOKSTORE_ASSIGN_OR_RETURN(const auto checked, postgres::one<CheckedVectors>(results[2]));
  after_ = checked.read < kReadMax ? "" : checked.last;
  if (!has_operator_class) return "pgvector has no halfvec_ip_ops for HNSW";
  if (vectors < expected.covered) {
    return absl::StrCat("found ", vectors, " embeddings, expected ", expected.covered);
  }
  if (checked.not_unit > 0) {
    return absl::StrCat(checked.not_unit, " embeddings do not have unit length");
  }
  return search_for(results[3], deadline);
}

// An exact scan must find every canary. The approximate index must find at least half of them.
absl::StatusOr<std::string> IntegrityCheck::search_for(const postgres::Result& canaries,
                                                       base::Deadline deadline) const {
  size_t found = 0;
  BOOKSTORE_ASSIGN_OR_RETURN(const auto embeddings, postgres::all<std::string>(canaries));
  for (const std::string& embedding : embeddings) {
    BOOKSTORE_ASSIGN_OR_RETURN(const auto near,
                               search_.nearest(read_vector(embedding), {}, kNearest, deadline));
    found += !near.empty() && near[0].similarity > kSelfSimilarityMin;
  }
  const size_t required = search_.indexed() ? (canaries.rows() + 1) / 2 : canaries.rows();
  if (found >= required) return "";
  return absl::StrCat("search found only ", found, " of ", canaries.rows(), " stored embeddings");
}

}  // namespace bookstore::suggestions

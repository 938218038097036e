#include "fraud_detection/store/lists.h"

#include "fraud_detection/store/sql.h"
#include "postgres/decode.h"

namespace bookstore::fraud_detection::store {
namespace {

constexpr std::array<std::string_view, 2> kListNames = {"block", "allow"};
constexpr char kEntryColumns[] =
    "id, list, subject, key, key_id, order_id, note, created_by, created_at_ms, expires_at_ms";

constexpr postgres::Statement kEntryPreconditions{
    "SELECT count(*) AS others,"
    " $4 = '' OR EXISTS (SELECT FROM fraud.assessment WHERE order_id = $4) AS order_exists"
    " FROM fraud.list_entry WHERE (subject, key) <> ($1, $2) AND expires_at_ms > $3"};

struct EntryPreconditions {
  size_t others = 0;
  bool order_exists = false;
};
BOOST_DESCRIBE_STRUCT(EntryPreconditions, (), (others, order_exists))

constexpr postgres::JoinedStatement kStrongerBlock{
    "SELECT ", kEntryColumns,
    " FROM fraud.list_entry WHERE subject = $1 AND key = $2"
    " AND list = 'block' AND expires_at_ms > $3"};
constexpr postgres::Statement kDeleteEntryOfSubject{
    "DELETE FROM fraud.list_entry WHERE subject = $1 AND key = $2"};
constexpr postgres::JoinedStatement kInsertEntry{
    "INSERT INTO fraud.list_entry (list, subject, key, key_id, order_id, note, created_by,"
    " created_at_ms, expires_at_ms) VALUES ($1, $2, $3, $4, $5, $6, $7, $8, $9) RETURNING ",
    kEntryColumns};
constexpr postgres::JoinedStatement kDeleteEntry{
    "DELETE FROM fraud.list_entry WHERE id = $1 RETURNING ", kEntryColumns};
constexpr postgres::JoinedStatement kEntryPage{
    "SELECT ", kEntryColumns,
    " FROM fraud.list_entry WHERE id < $1 AND expires_at_ms > $2"
    " ORDER BY id DESC LIMIT $3"};

StoredEntry entry_of(const postgres::Row& row) {
  StoredEntry stored{.key = static_cast<SubjectKey>(row.int64("key")),
                     .key_id = static_cast<uint64_t>(row.int64("key_id"))};
  contracts::fraud::ListEntry& entry = stored.entry;
  entry.set_id(row.int64("id"));
  entry.set_list(value_of<contracts::fraud::ListKind>(row.raw("list"), kListNames));
  entry.set_subject(value_of<contracts::fraud::Subject>(row.raw("subject"), kSubjectNames));
  if (entry.list() == 0) row.reject("list", "has an invalid value");
  if (entry.subject() == 0) row.reject("subject", "has an invalid value");
  entry.set_order_id(row.text("order_id"));
  entry.set_note(row.text("note"));
  entry.set_created_by(row.text("created_by"));
  entry.set_created_at_ms(row.int64("created_at_ms"));
  entry.set_expires_at_ms(row.int64("expires_at_ms"));
  entry.set_damage(base::str(row.status().message()));
  return stored;
}

}  // namespace

absl::StatusOr<std::optional<StoredEntry>> put_list_entry(postgres::Pool& pool,
                                                          const StoredEntry& added,
                                                          base::Deadline deadline) {
  const contracts::fraud::ListEntry& entry = added.entry;
  const std::string_view subject = name_of(entry.subject(), kSubjectNames);
  const auto key = static_cast<int64_t>(added.key);
  const base::WallMs now_ms = pool.clock().wall_ms();
  std::optional<StoredEntry> stored;
  const auto put = [&](postgres::Transaction& transaction) -> absl::Status {
    stored.reset();
    BOOKSTORE_ASSIGN_OR_RETURN(const auto checks,
                               postgres::one<EntryPreconditions>(transaction.query(
                                   kEntryPreconditions, {subject, key, now_ms, entry.order_id()})));
    if (!checks.order_exists) return absl::NotFoundError("the order was erased");
    const base::WallMs blocks_until_ms =
        entry.list() == contracts::fraud::LIST_KIND_BLOCK ? entry.expires_at_ms() : now_ms;
    BOOKSTORE_ASSIGN_OR_RETURN(const auto blocks,
                               transaction.query(kStrongerBlock, {subject, key, blocks_until_ms}));
    if (!blocks.empty()) {
      BOOKSTORE_ASSIGN_OR_RETURN(const StoredEntry block, postgres::one(blocks, entry_of));
      return absl::AlreadyExistsError(
          "entry " + std::to_string(block.entry.id()) + " blocks this " + std::string(subject) +
          " until " + base::format_rfc3339(block.entry.expires_at_ms()).substr(0, 10) +
          "; remove that entry first");
    }
    if (checks.others >= kListEntriesMax) return absl::OkStatus();
    BOOKSTORE_RETURN_IF_ERROR(transaction.query(kDeleteEntryOfSubject, {subject, key}).status());
    BOOKSTORE_ASSIGN_OR_RETURN(
        const auto rows,
        transaction.query(
            kInsertEntry,
            {name_of(entry.list(), kListNames), subject, key, static_cast<int64_t>(added.key_id),
             entry.order_id(), entry.note(), entry.created_by(), now_ms, entry.expires_at_ms()}));
    BOOKSTORE_ASSIGN_OR_RETURN(stored, postgres::one(rows, entry_of));
    return absl::OkStatus();
  };
  BOOKSTORE_RETURN_IF_ERROR(change(pool, deadline, put));
  return stored;
}

absl::StatusOr<std::optional<StoredEntry>> remove_list_entry(postgres::Pool& pool, int64_t id,
                                                             base::Deadline deadline) {
  std::optional<StoredEntry> removed;
  BOOKSTORE_RETURN_IF_ERROR(change(pool, deadline, [&](postgres::Transaction& transaction) {
    const auto deleted = postgres::all_marked(transaction.query(kDeleteEntry, {id}), entry_of);
    removed = deleted.ok() && !deleted->empty() ? std::optional(deleted->front()) : std::nullopt;
    return deleted.status();
  }));
  return removed;
}

absl::StatusOr<std::vector<StoredEntry>> read_list_entries(postgres::Pool& pool, int64_t before_id,
                                                           size_t limit, base::Deadline deadline) {
  return postgres::all_marked(
      pool.query(kEntryPage, {before_id, pool.clock().wall_ms(), limit}, deadline), entry_of);
}

}  // namespace bookstore::fraud_detection::store

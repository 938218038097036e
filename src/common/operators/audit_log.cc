#include "operators/audit_log.h"

#include "base/status.h"
#include "json/json.h"
#include "postgres/decode.h"

namespace bookstore::operators {

BOOST_DESCRIBE_STRUCT(AuditEntry, (), (id, at_ms, actor, client_address, action, target, result))

namespace {

constexpr postgres::Statement kAppendEntries{
    "INSERT INTO operators.audit_entry (write_key, at, actor, client_address, action, target, "
    "result) SELECT key, to_timestamp(at_ms / 1000.0), actor, address, action, target, result "
    "FROM unnest($1::bigint[], $2::bigint[], $3::text[], $4::text[], $5::text[], $6::text[], "
    "$7::text[]) AS e(key, at_ms, actor, address, action, target, result) ON CONFLICT DO NOTHING"};
constexpr postgres::Statement kReadEntries{
    "SELECT id, at, actor, client_address, action, target, result FROM operators.audit_entry "
    "WHERE $1::text IN ('', actor) AND starts_with(action, $2) AND $3::text IN ('', target) "
    "AND $4::text IN ('', result) AND at >= to_timestamp($5::bigint / 1000.0) AND id < $6 "
    "ORDER BY id DESC LIMIT $7"};

AuditEntry marked_entry(const postgres::Row& row) {
  auto entry = postgres::as<AuditEntry>(row);
  entry.damage = base::str(row.status().message());
  return entry;
}

}  // namespace

absl::Status append_audit_entries(postgres::Pool& pool, std::span<const AuditEntry> entries,
                                  base::Deadline deadline) {
  std::vector<const AuditEntry*> rows;
  for (const AuditEntry& entry : entries) rows.push_back(&entry);
  const auto column = [&rows](auto field) { return postgres::column(rows, field); };
  return pool
      .query(kAppendEntries,
             {column(&AuditEntry::id), column(&AuditEntry::at_ms), column(&AuditEntry::actor),
              column(&AuditEntry::client_address), column(&AuditEntry::action),
              column(&AuditEntry::target), column(&AuditEntry::result)},
             deadline)
      .status();
}

absl::StatusOr<AuditPage> read_audit_log(postgres::Pool& pool, const AuditFilter& filter,
                                         base::Deadline deadline) {
  BOOKSTORE_ASSIGN_OR_RETURN(const postgres::Result rows,
                             pool.query(kReadEntries,
                                        {filter.actor, filter.action_prefix, filter.target,
                                         filter.result, filter.since_ms.value_or(0),
                                         filter.before_id.value_or(INT64_MAX), filter.limit + 1},
                                        deadline));
  AuditPage page;
  BOOKSTORE_ASSIGN_OR_RETURN(page.entries, postgres::all_marked(rows, marked_entry));
  if (std::ssize(page.entries) > filter.limit) {
    page.entries.pop_back();
    page.next_before_id = page.entries.back().id;
  }
  return page;
}

json::Object to_json(const AuditPage& page) {
  json::Array items;
  for (const AuditEntry& entry : page.entries) {
    items.push_back(
        json::Object{{"id", entry.id},
                     {"at", base::format_rfc3339(entry.at_ms)},
                     {"actor", entry.actor},
                     {"client_address", entry.client_address},
                     {"action", entry.action},
                     {"target", entry.target},
                     {"result", entry.result},
                     {"damage", entry.damage.empty() ? json::Value() : json::Value(entry.damage)}});
  }
  json::Object object{{"items", std::move(items)}, {"next_cursor", nullptr}};
  if (page.next_before_id) object["next_cursor"] = std::to_string(*page.next_before_id);
  return object;
}

}  // namespace bookstore::operators

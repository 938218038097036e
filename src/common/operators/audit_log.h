#pragma once

#include <cstdint>
#include <optional>
#include <span>
#include <string>
#include <vector>

#include "absl/status/statusor.h"
#include "base/clock.h"
#include "base/deadline.h"
#include "json/fwd.h"
#include "postgres/pool.h"

namespace bookstore::operators {

// One action in the append-only audit log. No field may contain a customer's data or a secret.
struct AuditEntry {
  // The position in the log. Before the entry is stored, a random number that identifies it.
  int64_t id = 0;
  base::WallMs at_ms = 0;
  std::string actor;           // "token:NAME", "user:OS_USER" or "service:NAME".
  std::string client_address;  // Empty unless the action was an HTTP request.
  std::string action;          // "noun.verb", such as "order.abort".
  std::string target;          // May be empty.
  std::string result;          // "ok", "denied", "failed" or "unknown".
  // Empty unless the stored row is damaged. Names the first unreadable column, which reads as zero.
  std::string damage;
};

// Selects entries. An empty or unset field matches all.
struct AuditFilter {
  std::string actor;
  std::string action_prefix;
  std::string target;
  std::string result;
  std::optional<base::WallMs> since_ms;
  std::optional<int64_t> before_id;
  int64_t limit = 50;
};

// Stores the entries atomically. A retry after an error does not duplicate them.
absl::Status append_audit_entries(postgres::Pool& pool, std::span<const AuditEntry> entries,
                                  base::Deadline deadline);

struct AuditPage {
  std::vector<AuditEntry> entries;        // The most recently stored first.
  std::optional<int64_t> next_before_id;  // Set if there are more.
};
absl::StatusOr<AuditPage> read_audit_log(postgres::Pool& pool, const AuditFilter& filter,
                                         base::Deadline deadline);

// Returns the JSON form of a page (schema AuditLog in the orchestrator's schemas.json).
json::Object to_json(const AuditPage& page);

}  // namespace bookstore::operators

#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <vector>

#include "absl/status/statusor.h"
#include "base/deadline.h"
#include "postgres/pool.h"
#include "selling/vouchers/voucher.h"

// The table orders.voucher. All functions block on the database, return its errors and are
// thread-safe. A voucher that is written must satisfy the rules and limits in voucher.h.
namespace bookstore::selling {

inline constexpr int64_t kVouchersMax = 100'000;

// Returns the voucher with the normalised `code`, or nullopt if there is none or it is disabled.
// `uses` is counted only if the voucher has a limit, and only up to that limit.
absl::StatusOr<std::optional<Voucher>> find_voucher(postgres::Pool& pool, const std::string& code,
                                                    base::Deadline deadline);

// A voucher as operators see it.
struct StoredVoucher {
  int64_t id = 0;  // Identifies the voucher in URLs and logs, which must not reveal the code.
  int64_t revision = 0;
  base::WallMs created_at_ms = 0;
  Voucher voucher;
  // In the order of `excluded_book_ids`. Empty for a book that has left the catalogue.
  std::vector<std::string> excluded_titles;
  // Why a part of the row is unreadable, and therefore zero or empty. Empty for an intact row.
  std::string damage;
};

struct VoucherQuery {
  int64_t before_id = INT64_MAX;
  std::string code_part;  // In upper case. Empty matches every code.
  size_t limit = 50;
};
// Returns the matching vouchers, newest first. It includes damaged ones, for which the other
// functions return DataLoss.
absl::StatusOr<std::vector<StoredVoucher>> list_vouchers(postgres::Pool& pool,
                                                         const VoucherQuery& query,
                                                         base::Deadline deadline);

struct VoucherResult {
  enum class Outcome { kDone, kDeleted, kNoSuchVoucher, kRevisionMismatch, kCodeTaken, kTableFull };
  Outcome outcome = Outcome::kDone;
  StoredVoucher stored = {};  // Only if kDone.
};

absl::StatusOr<VoucherResult> read_voucher(postgres::Pool& pool, int64_t id,
                                           base::Deadline deadline);
// The outcome is kDone, kCodeTaken, or kTableFull if there are kVouchersMax vouchers.
absl::StatusOr<VoucherResult> create_voucher(postgres::Pool& pool, const Voucher& voucher,
                                             base::Deadline deadline);
// Replaces everything but the code, by which orders refer to the voucher. If `revision` is set, it
// must be the current one.
absl::StatusOr<VoucherResult> replace_voucher(postgres::Pool& pool, int64_t id,
                                              std::optional<int64_t> revision,
                                              const Voucher& voucher, base::Deadline deadline);
// Deletes a voucher without uses (kDeleted), and disables any other (kDone).
absl::StatusOr<VoucherResult> remove_voucher(postgres::Pool& pool, int64_t id,
                                             base::Deadline deadline);

// Returns the ids of the catalogue's books for each of `names`, which are book ids or ISBN-13s.
// Omits a name that matches no book.
absl::StatusOr<std::map<std::string, std::vector<std::string>>> find_book_ids(
    postgres::Pool& pool, const std::vector<std::string>& names, base::Deadline deadline);

}  // namespace bookstore::selling

#pragma once

#include <optional>
#include <string>
#include <string_view>

#include "absl/status/statusor.h"
#include "base/deadline.h"
#include "covers/picture.h"
#include "postgres/pool.h"

namespace bookstore::covers {

// A picture that somebody wants, and how often it was asked for before.
struct Wanted {
  std::string book_id, url;
  int64_t tries = 0;
};

struct Cover {
  std::string content_type, bytes;
};

// catalogue.cover. Any thread; blocks in the database.
class Store {
 public:
  explicit Store(postgres::Pool& pool) : pool_(pool) {}

  // The next whose turn has come. Nobody else is given it for kClaimMs.
  static constexpr base::DurationMs kClaimMs = 60'000;
  absl::StatusOr<std::optional<Wanted>> claim(base::Deadline deadline);

  // The book shows it from now on. Does nothing when its table names another address by now.
  absl::Status keep(const Wanted& wanted, const PictureKind& kind, std::string_view bytes,
                    base::Deadline deadline);
  // Asked for again then; empty: never.
  absl::Status put_off(const Wanted& wanted, std::optional<base::DurationMs> pause_ms,
                       base::Deadline deadline);

  // NotFound. `name` as a book's cover has it.
  absl::StatusOr<Cover> read(const std::string& name, base::Deadline deadline);

 private:
  postgres::Pool& pool_;
};

}  // namespace bookstore::covers

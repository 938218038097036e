#pragma once

#include <optional>
#include <string>
#include <string_view>

#include "absl/status/statusor.h"
#include "base/deadline.h"
#include "covers/image_info.h"
#include "postgres/pool.h"

namespace bookstore::covers {

// A claimed cover download. `attempts` includes the current attempt.
struct DownloadJob {
  std::string book_id, url;
  int64_t attempts = 0;
};

struct Cover {
  std::string content_type, bytes;
};

// Stores cover images and their download queue (table catalogue.cover). `pool` must outlive the
// store. Thread-safe. Calls block on the database.
class Store {
 public:
  explicit Store(postgres::Pool& pool) : pool_(pool) {}

  // Time for which a claimed download is hidden from other callers of claim().
  static constexpr base::DurationMs kClaimMs = 60'000;
  // Claims the download that has been due the longest. Returns nullopt if none is due.
  absl::StatusOr<std::optional<DownloadJob>> claim(base::Deadline deadline);

  // Stores the image and increments the book's revision, which is its ETag. Discards the image, and
  // still returns OK, if the book's cover URL has changed or an image was uploaded since the claim.
  absl::Status save(const DownloadJob& job, const ImageInfo& image, std::string_view bytes,
                    base::Deadline deadline);
  // Schedules a retry after `delay_ms`, or abandons the download if `delay_ms` is nullopt.
  absl::Status reschedule(const DownloadJob& job, std::optional<base::DurationMs> delay_ms,
                          base::Deadline deadline);

  // Replaces a book's image and cancels its download. The cover URL stays, so that importing the
  // same URL again keeps this image. Returns false if there is no such book.
  absl::StatusOr<bool> upload(const std::string& book_id, const ImageInfo& image,
                              std::string_view bytes, base::Deadline deadline);
  // Removes a book's image and cover URL. Returns false if there is no such book.
  absl::StatusOr<bool> remove(const std::string& book_id, base::Deadline deadline);

  // Returns the image whose content hash is `name` (catalogue::CoverImage::name), or NotFound.
  absl::StatusOr<Cover> read(const std::string& name, base::Deadline deadline);

 private:
  postgres::Pool& pool_;
};

}  // namespace bookstore::covers

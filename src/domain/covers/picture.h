#pragma once

#include <optional>
#include <string_view>

namespace bookstore::covers {

struct PictureKind {
  std::string_view content_type;
  int width = 0, height = 0;  // pixels, as the file claims
  friend bool operator==(const PictureKind&, const PictureKind&) = default;
};

// What the bytes say of themselves, whatever their sender called them: JPEG, PNG or WebP. Empty:
// none of these, or cut off before the size.
std::optional<PictureKind> look_at_picture(std::string_view bytes);

}  // namespace bookstore::covers

#pragma once

#include <optional>
#include <string_view>

#include "absl/status/statusor.h"

namespace bookstore::covers {

inline constexpr size_t kImageBytesMax = 2 << 20;

// Format and dimensions of an image, used to validate covers.
struct ImageInfo {
  std::string_view content_type;
  int width = 0, height = 0;  // In pixels, as declared in the header.
  friend bool operator==(const ImageInfo&, const ImageInfo&) = default;
};

// Detects a JPEG, PNG or WebP image from its header, without decoding it. Returns nullopt for other
// formats, a truncated header or a zero dimension.
std::optional<ImageInfo> read_image_info(std::string_view bytes);

// Like read_image_info(), but also limits each side to 6000 pixels. Returns InvalidArgument with
// the reason.
absl::StatusOr<ImageInfo> validate_image(std::string_view bytes);

}  // namespace bookstore::covers

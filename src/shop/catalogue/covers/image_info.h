#pragma once

#include <optional>
#include <string_view>

namespace bookstore::covers {

// Format and dimensions of an image, used to validate downloaded covers.
struct ImageInfo {
  std::string_view content_type;
  int width = 0, height = 0;  // In pixels, as declared in the header.
  friend bool operator==(const ImageInfo&, const ImageInfo&) = default;
};

// Detects a JPEG, PNG or WebP image from its header, without decoding it. Returns nullopt for other
// formats, a truncated header or a zero dimension.
std::optional<ImageInfo> read_image_info(std::string_view bytes);

}  // namespace bookstore::covers

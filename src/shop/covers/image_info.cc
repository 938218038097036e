#include "covers/image_info.h"

#include <cstddef>
#include <cstdint>

namespace bookstore::covers {
namespace {

// Bounds-checked integer reader. Bytes past the end read as 0, which is not a valid dimension.
class Bytes {
 public:
  explicit Bytes(std::string_view bytes) : bytes_(bytes) {}
  int at(size_t offset) const {
    return offset < bytes_.size() ? static_cast<uint8_t>(bytes_[offset]) : 0;
  }
  int big16(size_t offset) const { return at(offset) << 8 | at(offset + 1); }
  int little16(size_t offset) const { return at(offset) | at(offset + 1) << 8; }
  int little24(size_t offset) const { return little16(offset) | at(offset + 2) << 16; }
  size_t size() const { return bytes_.size(); }

 private:
  std::string_view bytes_;
};

// Scans the segments for a start-of-frame marker: 0xC0 to 0xCF, except DHT (0xC4), JPG (0xC8) and
// DAC (0xCC).
std::optional<ImageInfo> read_jpeg_info(const Bytes& bytes) {
  for (size_t offset = 2; offset + 9 < bytes.size() && bytes.at(offset) == 0xff;) {
    const int marker = bytes.at(offset + 1);
    if (marker == 0xff) {  // Fill byte.
      ++offset;
      continue;
    }
    const bool frame =
        marker >= 0xc0 && marker <= 0xcf && marker != 0xc4 && marker != 0xc8 && marker != 0xcc;
    if (frame) return ImageInfo{"image/jpeg", bytes.big16(offset + 7), bytes.big16(offset + 5)};
    const int length = bytes.big16(offset + 2);
    if (length < 2 || marker == 0xda) return std::nullopt;
    offset += 2 + static_cast<size_t>(length);
  }
  return std::nullopt;
}

// Parses the lossy (VP8), lossless (VP8L) or extended (VP8X) header of RFC 9649.
std::optional<ImageInfo> read_webp_info(std::string_view chunk_type, const Bytes& bytes) {
  if (chunk_type == "VP8 ") {
    return ImageInfo{"image/webp", bytes.little16(26) & 0x3fff, bytes.little16(28) & 0x3fff};
  }
  if (chunk_type == "VP8L") {
    const int low = bytes.little16(21), high = bytes.little16(23);
    return ImageInfo{"image/webp", (low & 0x3fff) + 1, ((low >> 14) | (high & 0x0fff) << 2) + 1};
  }
  if (chunk_type == "VP8X") {
    return ImageInfo{"image/webp", bytes.little24(24) + 1, bytes.little24(27) + 1};
  }
  return std::nullopt;
}

}  // namespace

std::optional<ImageInfo> read_image_info(std::string_view text) {
  const Bytes bytes(text);
  std::optional<ImageInfo> image;
  if (text.starts_with("\xff\xd8\xff")) {
    image = read_jpeg_info(bytes);
  } else if (text.size() >= 24 && text.starts_with("\x89PNG\r\n\x1a\n") &&
             text.substr(12, 4) == "IHDR") {
    if (bytes.big16(16) == 0 && bytes.big16(20) == 0)  // Rejects sizes above 65,535.
      image = ImageInfo{"image/png", bytes.big16(18), bytes.big16(22)};
  } else if (text.size() >= 30 && text.starts_with("RIFF") && text.substr(8, 4) == "WEBP") {
    image = read_webp_info(text.substr(12, 4), bytes);
  }
  if (image && (image->width == 0 || image->height == 0)) return std::nullopt;
  return image;
}

absl::StatusOr<ImageInfo> validate_image(std::string_view bytes) {
  constexpr int kDimensionMax = 6'000;
  const auto image = read_image_info(bytes);
  if (!image) return absl::InvalidArgumentError("the file is not a JPEG, PNG or WebP image");
  if (image->width > kDimensionMax || image->height > kDimensionMax)
    return absl::InvalidArgumentError("the image is wider or taller than 6000 pixels");
  return *image;
}

}  // namespace bookstore::covers

#include "covers/picture.h"

#include <cstddef>
#include <cstdint>

namespace bookstore::covers {
namespace {

// Bounds-checked integer reader. Bytes past the end read as 0, which is not a valid dimension.
class Bytes {
 public:
  explicit Bytes(std::string_view bytes) : bytes_(bytes) {}
  int at(size_t place) const {
    return place < bytes_.size() ? static_cast<uint8_t>(bytes_[place]) : 0;
  }
  int big16(size_t place) const { return at(place) << 8 | at(place + 1); }
  int little16(size_t place) const { return at(place) | at(place + 1) << 8; }
  int little24(size_t place) const { return little16(place) | at(place + 2) << 16; }
  size_t size() const { return bytes_.size(); }

 private:
  std::string_view bytes_;
};

// Scans the segments for a start-of-frame marker: 0xC0 to 0xCF, except DHT (0xC4), JPG (0xC8) and
// DAC (0xCC).
std::optional<PictureKind> look_at_jpeg(const Bytes& bytes) {
  for (size_t place = 2; place + 9 < bytes.size() && bytes.at(place) == 0xff;) {
    const int marker = bytes.at(place + 1);
    if (marker == 0xff) {  // Fill byte.
      ++place;
      continue;
    }
    const bool frame =
        marker >= 0xc0 && marker <= 0xcf && marker != 0xc4 && marker != 0xc8 && marker != 0xcc;
    if (frame) return PictureKind{"image/jpeg", bytes.big16(place + 7), bytes.big16(place + 5)};
    const int length = bytes.big16(place + 2);
    if (length < 2 || marker == 0xda) return std::nullopt;
    place += 2 + static_cast<size_t>(length);
  }
  return std::nullopt;
}

// Parses the lossy (VP8), lossless (VP8L) or extended (VP8X) header of RFC 9649.
std::optional<PictureKind> look_at_webp(std::string_view form, const Bytes& bytes) {
  if (form == "VP8 ") {
    return PictureKind{"image/webp", bytes.little16(26) & 0x3fff, bytes.little16(28) & 0x3fff};
  }
  if (form == "VP8L") {
    const int low = bytes.little16(21), high = bytes.little16(23);
    return PictureKind{"image/webp", (low & 0x3fff) + 1, ((low >> 14) | (high & 0x0fff) << 2) + 1};
  }
  if (form == "VP8X") {
    return PictureKind{"image/webp", bytes.little24(24) + 1, bytes.little24(27) + 1};
  }
  return std::nullopt;
}

}  // namespace

std::optional<PictureKind> look_at_picture(std::string_view text) {
  const Bytes bytes(text);
  std::optional<PictureKind> kind;
  if (text.starts_with("\xff\xd8\xff")) {
    kind = look_at_jpeg(bytes);
  } else if (text.size() >= 24 && text.starts_with("\x89PNG\r\n\x1a\n") &&
             text.substr(12, 4) == "IHDR") {
    if (bytes.big16(16) == 0 && bytes.big16(20) == 0)  // Rejects sizes above 65,535.
      kind = PictureKind{"image/png", bytes.big16(18), bytes.big16(22)};
  } else if (text.size() >= 30 && text.starts_with("RIFF") && text.substr(8, 4) == "WEBP") {
    kind = look_at_webp(text.substr(12, 4), bytes);
  }
  if (kind && (kind->width == 0 || kind->height == 0)) return std::nullopt;
  return kind;
}

}  // namespace bookstore::covers

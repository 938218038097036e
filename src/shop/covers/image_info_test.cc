#include "covers/image_info.h"

#include <gtest/gtest.h>

#include <string>
#include <vector>

namespace bookstore::covers {
namespace {

template <size_t N>
std::string bytes(const char (&text)[N]) {
  return std::string(text, N - 1);
}

// Headers of images of 30 by 45 pixels.
const std::string kPng = bytes("\x89PNG\r\n\x1a\n\0\0\0\rIHDR\0\0\0\x1e\0\0\0\x2d\x08\x02");
const std::string kJpeg = bytes(
    "\xff\xd8\xff\xe0\0\x10JFIF\0\x01\x01\0\0\x01\0\x01\0\0"  // SOI and JFIF APP0 segment.
    "\xff\xdb\0\x05\0\x10\x0b\xff"                            // DQT segment and a fill byte.
    "\xff\xc2\0\x11\x08\0\x2d\0\x1e\x03\x01\x22\0");          // SOF2 (progressive).
const std::string kLossy =
    bytes("RIFF\x40\0\0\0WEBPVP8 \x34\0\0\0\x10\x02\0\x9d\x01\x2a\x1e\0\x2d\0\x02\0");
const std::string kLossless =
    bytes("RIFF\x40\0\0\0WEBPVP8L\x34\0\0\0\x2f\x1d\0\x0b\0\x07\x10\xe8\x8f\xfe\x07");
const std::string kExtended =
    bytes("RIFF\x40\0\0\0WEBPVP8X\x0a\0\0\0\x10\0\0\0\x1d\0\0\x2c\0\0VP8 ");

TEST(ImageInfo, DetectsFormatAndDimensions) {
  EXPECT_EQ(read_image_info(kPng), (ImageInfo{"image/png", 30, 45}));
  EXPECT_EQ(read_image_info(kJpeg), (ImageInfo{"image/jpeg", 30, 45}));
  for (const std::string& webp : {kLossy, kLossless, kExtended}) {
    EXPECT_EQ(read_image_info(webp), (ImageInfo{"image/webp", 30, 45}));
  }
}

TEST(ImageInfo, RejectsOtherFormats) {
  for (const std::string& other :
       {std::string(), bytes("GIF89a\x1e\0\x2d\0"), bytes("<svg width='30' height='45'/>"),
        bytes("<!doctype html>"), bytes("\xff\xd8\xff\xda\0\x02\0\0\0\0\0\0\0\0")}) {
    EXPECT_EQ(read_image_info(other), std::nullopt) << other;
  }
}

TEST(ImageInfo, RejectsTruncatedHeader) {
  for (const std::string& whole : {kPng, kJpeg, kLossy, kLossless, kExtended}) {
    for (size_t size = 0; size < 24; ++size) {
      EXPECT_EQ(read_image_info(whole.substr(0, size)), std::nullopt) << size;
    }
  }
}

}  // namespace
}  // namespace bookstore::covers

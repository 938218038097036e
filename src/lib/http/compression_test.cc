#include "http/compression.h"

#include <gtest/gtest.h>
#include <zlib.h>

namespace bookstore::http {
namespace {

std::string unpacked(const std::string& packed, size_t size) {
  std::string text(size + 1, '\0');
  z_stream stream{};
  EXPECT_EQ(inflateInit2(&stream, 15 + 16), Z_OK);
  stream.next_in = reinterpret_cast<Bytef*>(const_cast<char*>(packed.data()));
  stream.avail_in = static_cast<uInt>(packed.size());
  stream.next_out = reinterpret_cast<Bytef*>(text.data());
  stream.avail_out = static_cast<uInt>(text.size());
  EXPECT_EQ(inflate(&stream, Z_FINISH), Z_STREAM_END);
  text.resize(stream.total_out);
  inflateEnd(&stream);
  return text;
}

std::string shelf_of(int books) {
  std::string text;
  for (int i = 0; i < books; ++i) text += "{\"title\":\"Volume " + std::to_string(i * 37) + "\"},";
  return text;
}

Response answer_to(Headers headers, Response response) {
  Request request{.method = "GET", .path = "/", .headers = std::move(headers)};
  Compression(request).apply(response);
  return response;
}

TEST(Compression, GzipRoundTrips) {
  for (const std::string& text : {std::string(), std::string(1, '\0'), std::string(3'000'000, 'x'),
                                  shelf_of(1), shelf_of(5'000)}) {
    EXPECT_EQ(unpacked(gzip(text), text.size()), text);
  }
}

TEST(Compression, CompressesLargeBodyOnlyWhenClientAcceptsGzip) {
  const std::string shelf = shelf_of(500);
  const Response packed = answer_to({{"Accept-Encoding", "gzip"}}, text_response(200, shelf));
  EXPECT_EQ(packed.headers.get("Content-Encoding"), "gzip");
  EXPECT_LT(packed.body.size(), shelf.size() / 4);
  EXPECT_EQ(unpacked(packed.body, shelf.size()), shelf);

  const Response plain = answer_to({}, text_response(200, shelf));
  EXPECT_FALSE(plain.headers.has("Content-Encoding"));
  EXPECT_EQ(plain.body, shelf);
  // Both variants need Vary, so that a cache does not serve one in place of the other.
  EXPECT_EQ(packed.headers.get("Vary"), "Accept-Encoding");
  EXPECT_EQ(plain.headers.get("Vary"), "Accept-Encoding");
}

TEST(Compression, SkipsSmallBody) {
  const Response response =
      answer_to({{"Accept-Encoding", "gzip"}}, text_response(200, shelf_of(10)));
  EXPECT_EQ(response.body, shelf_of(10));
  EXPECT_FALSE(response.headers.has("Content-Encoding"));
}

TEST(Compression, PreservesExistingVaryHeader) {
  Response own = text_response(200, shelf_of(500));
  own.headers.set("Vary", "Authorization");
  EXPECT_EQ(answer_to({}, own).headers.get("Vary"), "Authorization, Accept-Encoding");
}

TEST(Compression, EtagSuffixIsAddedToResponseAndStrippedFromRequest) {
  Response state = text_response(200, shelf_of(500));
  state.headers.set("ETag", "\"41\"");
  const std::string tag(answer_to({{"Accept-Encoding", "gzip"}}, state).headers.get("ETag"));
  EXPECT_EQ(tag, "\"41-gzip\"");
  EXPECT_EQ(answer_to({}, state).headers.get("ETag"), "\"41\"");

  Request again{.headers = {{"If-None-Match", "\"40\", " + tag}, {"If-Match", tag}}};
  const Compression compression(again);
  EXPECT_EQ(again.header("If-None-Match"), "\"40\", \"41\"");
  EXPECT_EQ(again.header("If-Match"), "\"41\"");
  Response unchanged{304, {{"ETag", "\"41\""}}, ""};
  compression.apply(unchanged);
  EXPECT_EQ(unchanged.headers.get("ETag"), tag);
}

TEST(Compression, WeakEtagIsUnchanged) {
  Response state = text_response(200, shelf_of(500));
  state.headers.set("ETag", "W/\"41\"");
  EXPECT_EQ(answer_to({{"Accept-Encoding", "gzip"}}, state).headers.get("ETag"), "W/\"41\"");
}

TEST(Compression, PrecompressedBodyIsNotCompressedAgain) {
  const std::string packed = gzip(shelf_of(500));
  const Response kept{200, {{"Content-Encoding", "gzip"}, {"ETag", "\"7\""}}, packed};
  const Response response = answer_to({{"Accept-Encoding", "gzip"}}, kept);
  EXPECT_EQ(response.body, packed);
  EXPECT_EQ(response.headers.get("ETag"), "\"7-gzip\"");
}

}  // namespace
}  // namespace bookstore::http

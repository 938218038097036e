#include "http/compression.h"

#include <gtest/gtest.h>
#include <zlib.h>

namespace bookstore::http {
namespace {

std::string gunzip(const std::string& compressed, size_t size) {
  std::string text(size + 1, '\0');
  z_stream stream{};
  EXPECT_EQ(inflateInit2(&stream, 15 + 16), Z_OK);
  stream.next_in = reinterpret_cast<Bytef*>(const_cast<char*>(compressed.data()));
  stream.avail_in = static_cast<uInt>(compressed.size());
  stream.next_out = reinterpret_cast<Bytef*>(text.data());
  stream.avail_out = static_cast<uInt>(text.size());
  EXPECT_EQ(inflate(&stream, Z_FINISH), Z_STREAM_END);
  text.resize(stream.total_out);
  inflateEnd(&stream);
  return text;
}

std::string book_list(int books) {
  std::string text;
  for (int i = 0; i < books; ++i) text += "{\"title\":\"Volume " + std::to_string(i * 37) + "\"},";
  return text;
}

Response apply_compression(Headers headers, Response response) {
  Request request{.method = "GET", .path = "/", .headers = std::move(headers)};
  Compression(request).apply(response);
  return response;
}

TEST(Compression, GzipRoundTrips) {
  for (const std::string& text : {std::string(), std::string(1, '\0'), std::string(3'000'000, 'x'),
                                  book_list(1), book_list(5'000)}) {
    EXPECT_EQ(gunzip(gzip(text), text.size()), text);
  }
}

TEST(Compression, CompressesLargeBodyOnlyWhenClientAcceptsGzip) {
  const std::string body = book_list(500);
  const Response compressed =
      apply_compression({{"Accept-Encoding", "gzip"}}, text_response(200, body));
  EXPECT_EQ(compressed.headers.get("Content-Encoding"), "gzip");
  EXPECT_LT(compressed.body.size(), body.size() / 4);
  EXPECT_EQ(gunzip(compressed.body, body.size()), body);

  const Response plain = apply_compression({}, text_response(200, body));
  EXPECT_FALSE(plain.headers.has("Content-Encoding"));
  EXPECT_EQ(plain.body, body);
  // Both variants need Vary, so that a cache does not serve one in place of the other.
  EXPECT_EQ(compressed.headers.get("Vary"), "Accept-Encoding");
  EXPECT_EQ(plain.headers.get("Vary"), "Accept-Encoding");
}

TEST(Compression, SkipsSmallBody) {
  const Response response =
      apply_compression({{"Accept-Encoding", "gzip"}}, text_response(200, book_list(10)));
  EXPECT_EQ(response.body, book_list(10));
  EXPECT_FALSE(response.headers.has("Content-Encoding"));
}

TEST(Compression, PreservesExistingVaryHeader) {
  Response original = text_response(200, book_list(500));
  original.headers.set("Vary", "Authorization");
  EXPECT_EQ(apply_compression({}, original).headers.get("Vary"), "Authorization, Accept-Encoding");
}

TEST(Compression, EtagSuffixIsAddedToResponseAndStrippedFromRequest) {
  Response original = text_response(200, book_list(500));
  original.headers.set("ETag", "\"41\"");
  const std::string tag(
      apply_compression({{"Accept-Encoding", "gzip"}}, original).headers.get("ETag"));
  EXPECT_EQ(tag, "\"41-gzip\"");
  EXPECT_EQ(apply_compression({}, original).headers.get("ETag"), "\"41\"");

  Request conditional_request{.headers = {{"If-None-Match", "\"40\", " + tag}, {"If-Match", tag}}};
  const Compression compression(conditional_request);
  EXPECT_EQ(conditional_request.header("If-None-Match"), "\"40\", \"41\"");
  EXPECT_EQ(conditional_request.header("If-Match"), "\"41\"");
  Response unchanged{304, {{"ETag", "\"41\""}}, ""};
  compression.apply(unchanged);
  EXPECT_EQ(unchanged.headers.get("ETag"), tag);
}

TEST(Compression, WeakEtagIsUnchanged) {
  Response original = text_response(200, book_list(500));
  original.headers.set("ETag", "W/\"41\"");
  EXPECT_EQ(apply_compression({{"Accept-Encoding", "gzip"}}, original).headers.get("ETag"),
            "W/\"41\"");
}

TEST(Compression, PrecompressedBodyIsNotCompressedAgain) {
  const std::string compressed = gzip(book_list(500));
  const Response precompressed{200, {{"Content-Encoding", "gzip"}, {"ETag", "\"7\""}}, compressed};
  const Response response = apply_compression({{"Accept-Encoding", "gzip"}}, precompressed);
  EXPECT_EQ(response.body, compressed);
  EXPECT_EQ(response.headers.get("ETag"), "\"7-gzip\"");
}

}  // namespace
}  // namespace bookstore::http

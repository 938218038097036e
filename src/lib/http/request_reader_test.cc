#include "http/request_reader.h"

#include <gtest/gtest.h>

#include "absl/strings/str_cat.h"

namespace bookstore::http {
namespace {

// The result of parsing one request, in a form that can be compared across different input splits.
struct Outcome {
  RequestReader::State state;
  std::string summary;
  size_t consumed = 0;
  friend bool operator==(const Outcome&, const Outcome&) = default;
};

std::string summary_of(RequestReader& reader) {
  if (reader.state() == RequestReader::State::kRejected) {
    return std::to_string(reader.rejection().status) + " " + std::string(reader.rejection().code) +
           " " + std::string(reader.rejection().detail);
  }
  if (reader.state() != RequestReader::State::kDone) return "unfinished";
  const bool keep_alive = reader.keep_alive();
  const Request request = reader.release();
  std::string text = request.method + " " + request.path + (keep_alive ? " keep" : " close");
  for (const auto& [name, value] : request.headers) text += absl::StrCat("|", name, "=", value);
  return text + "|" + request.body;
}

// Parses `bytes`, delivering `step` more bytes per call to simulate a socket.
Outcome read(std::string_view bytes, size_t step = std::string_view::npos) {
  RequestReader reader({.max_header_bytes = 512, .max_body_bytes = 2'000});
  Outcome outcome{};
  size_t arrived = 0;
  do {
    arrived += std::min(step, bytes.size() - arrived);
    outcome.consumed += reader.consume(bytes.substr(outcome.consumed, arrived - outcome.consumed));
  } while (arrived < bytes.size() && reader.state() != RequestReader::State::kDone &&
           reader.state() != RequestReader::State::kRejected);
  outcome.state = reader.state();
  outcome.summary = summary_of(reader);
  return outcome;
}

std::string post(const std::string& headers, const std::string& rest = "") {
  return "POST /x HTTP/1.1\r\nHost: x\r\n" + headers + "\r\n" + rest;
}

std::string chunked(const std::string& chunks) {
  return post("Transfer-Encoding: chunked\r\n", chunks);
}

TEST(RequestReader, ParsesOneRequestAndLeavesPipelinedBytes) {
  const std::string one = post("Content-Length: 3\r\n", "abc");
  const Outcome outcome = read(one + "GET /next HTTP/1.1\r\n");
  EXPECT_EQ(outcome.summary, "POST /x keep|Host=x|Content-Length=3|abc");
  EXPECT_EQ(outcome.consumed, one.size());
  EXPECT_EQ(read(chunked("3\r\nabc\r\n2;a=b\r\nde\r\n0\r\n\r\nGET")).summary,
            "POST /x keep|Host=x|Transfer-Encoding=chunked|abcde");
  EXPECT_EQ(read("\r\nGET http://a.example:80?q=1 HTTP/1.0\r\n\r\n").summary, "GET / close|");
  EXPECT_EQ(read("OPTIONS * HTTP/1.1\r\nHost: x\r\n\r\n").summary, "OPTIONS * keep|Host=x|");
}

// The inputs include unterminated quoted chunk extensions, which Beast scans beyond the line end.
TEST(RequestReader, ResultIsIndependentOfInputSplitting) {
  const std::vector<std::string> cases = {
      post("Content-Length: 3\r\n", "abc"),
      chunked("3\r\nabc\r\n2;a=b\r\nde\r\n0\r\nTrailer: t\r\n\r\n"),
      chunked("0\r\n\r\n"),
      chunked("3\r\nabc\r\nzz\r\n"),
      chunked(std::string(1'500, '0') + "3\r\nabc\r\n0\r\n\r\n"),
      chunked("3;" + std::string(500, 'e') + "\r\nabc\r\n0\r\n\r\n"),
      chunked("800\r\n" + std::string(2'048, 'x') + "\r\n0\r\n\r\n"),
      chunked("2;a=\"b\r\nab\r\n0;c=\"\r\n\r\n"),
      chunked("2;a=\"b\x01\t\nab\r\n0\r\n\r\n"),
      post("Bad: a\nb\r\n"),
      post("A: b\r\n c\r\n"),
      post("Content-Length: 2001\r\n"),
      post("A: " + std::string(600, 'a') + "\r\n"),
      "\r\n\r\n\r\n\r\nGET / HTTP/1.1\r\nHost: x\r\n\r\n",
      "GET /\x01 HTTP/1.1\r\nHost: x\r\n\r\n"};
  for (const std::string& bytes : cases) {
    const Outcome whole = read(bytes);
    for (const size_t step : {1, 2, 3, 7, 100, 1'025}) {
      EXPECT_EQ(read(bytes, step).summary, whole.summary) << step << " " << bytes.substr(0, 200);
    }
  }
}

TEST(RequestReader, RejectsAmbiguousRequests) {
  const std::vector<std::pair<const char*, std::string>> cases = {
      {"length and chunks", post("Content-Length: 3\r\nTransfer-Encoding: chunked\r\n")},
      {"chunks and length", post("Transfer-Encoding: chunked\r\nContent-Length: 3\r\n")},
      {"two lengths", post("Content-Length: 3\r\nContent-Length: 4\r\n", "abc")},
      {"the same length twice", post("Content-Length: 3\r\nContent-Length: 3\r\n", "abc")},
      {"a list of lengths", post("Content-Length: 3, 3\r\n", "abc")},
      {"a signed length", post("Content-Length: +3\r\n", "abc")},
      {"a hexadecimal length", post("Content-Length: 0x3\r\n", "abc")},
      {"a length beyond 2^64", post("Content-Length: 99999999999999999999\r\n")},
      {"an empty length", post("Content-Length:\r\n")},
      {"gzip", post("Transfer-Encoding: gzip\r\n")},
      {"gzip, then chunks", post("Transfer-Encoding: gzip, chunked\r\n")},
      {"an unknown transfer coding", post("Transfer-Encoding: xchunked\r\n")},
      {"chunks, quoted", post("Transfer-Encoding: \"chunked\"\r\n")},
      {"chunks twice", post("Transfer-Encoding: chunked\r\nTransfer-Encoding: chunked\r\n")},
      {"identity", post("Transfer-Encoding: identity\r\n")},
      {"chunks in HTTP/1.0", "POST /x HTTP/1.0\r\nTransfer-Encoding: chunked\r\n\r\n0\r\n\r\n"},
      {"a vertical tab before chunked", post("Transfer-Encoding: \vchunked\r\n")},
      {"a folded line", post("Transfer-Encoding:\r\n chunked\r\n")},
      {"a folded line, tabbed", post("A: b\r\n\tContent-Length: 3\r\n")},
      {"a space before the colon", post("Content-Length : 3\r\n", "abc")},
      {"a space before the name", "GET / HTTP/1.1\r\n Host: x\r\n\r\n"},
      {"bare line feeds", "GET / HTTP/1.1\nHost: x\n\n"},
      {"a bare line feed in a value", post("A: b\nContent-Length: 3\r\n")},
      {"a bare carriage return", post("A: b\rContent-Length: 3\r\n")},
      {"NUL in a value", post(std::string("A: b\0c\r\n", 8))},
      {"DEL in a value", post("A: b\x7f\r\n")},
      {"an invalid header name", post("A b: c\r\n")},
      {"a line without a colon", post("Content-Length 3\r\n")},
      {"an empty name", post(": c\r\n")},
      {"a non-numeric chunk size", chunked("x\r\n\r\n")},
      {"a negative chunk", chunked("-1\r\na\r\n")},
      {"a signed chunk", chunked("+1\r\na\r\n0\r\n\r\n")},
      {"a chunk size with a 0x prefix", chunked("0x1\r\na\r\n0\r\n\r\n")},
      {"a chunk beyond 2^64", chunked("FFFFFFFFFFFFFFFFF\r\n")},
      {"a space before the chunk size", chunked(" 1\r\na\r\n0\r\n\r\n")},
      {"a chunk without its line end", chunked("1\r\nab\r\n0\r\n\r\n")},
      {"a chunk that ends in a line feed", chunked("1\na\r\n0\r\n\r\n")},
      {"an extension with a line feed", chunked("1;a\nb\r\na\r\n0\r\n\r\n")},
      {"a long extension", chunked("1;" + std::string(200, 'a') + "\r\na\r\n0\r\n\r\n")},
      {"too many leading zeros", chunked(std::string(3'000, '0') + "1\r\na\r\n0\r\n\r\n")},
      {"a long trailer", chunked("0\r\nA: " + std::string(2'000, 'a') + "\r\n\r\n")},
      {"no host", "GET / HTTP/1.1\r\n\r\n"},
      {"two hosts", "GET / HTTP/1.1\r\nHost: a\r\nHost: b\r\n\r\n"},
      {"a host with a path", "GET / HTTP/1.1\r\nHost: a/b\r\n\r\n"},
      {"a host with a user", "GET / HTTP/1.1\r\nHost: u@a\r\n\r\n"},
      {"two keys", post("Idempotency-Key: a\r\nIdempotency-Key: b\r\n")},
      {"two types", post("Content-Type: application/json\r\nContent-Type: text/plain\r\n")},
      {"no target", "GET  HTTP/1.1\r\nHost: x\r\n\r\n"},
      {"a relative target", "GET x HTTP/1.1\r\nHost: x\r\n\r\n"},
      {"a target with a fragment", "GET /a#b HTTP/1.1\r\nHost: x\r\n\r\n"},
      {"a non-ASCII target", "GET /\xc3\xa9 HTTP/1.1\r\nHost: x\r\n\r\n"},
      {"a target with a user", "GET http://u:p@a/ HTTP/1.1\r\nHost: x\r\n\r\n"},
      {"an asterisk target with GET", "GET * HTTP/1.1\r\nHost: x\r\n\r\n"},
      {"a tunnel", "CONNECT a:443 HTTP/1.1\r\nHost: a\r\n\r\n"},
      {"HTTP/2", "PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n"},
      {"HTTP/0.9", "GET /\r\n\r\n"},
      {"a lowercase protocol name", "GET / http/1.1\r\nHost: x\r\n\r\n"},
      {"TLS", std::string("\x16\x03\x01\x02\x00\x01\x00\x01\xfc\x03\x03", 11)}};
  for (const auto& [description, bytes] : cases) {
    EXPECT_EQ(read(bytes).state, RequestReader::State::kRejected) << description;
    EXPECT_EQ(read(bytes).summary.substr(0, 22), "400 malformed_request ") << description;
  }
}

TEST(RequestReader, LimitsAreExact) {
  // The fixed parts take 32 bytes with their CRLFs: request line 16, Host 9, "A: " 5, empty line 2.
  const auto header_of = [](size_t bytes) {
    return "GET / HTTP/1.1\r\nHost: x\r\nA: " + std::string(bytes - 32, 'a') + "\r\n\r\n";
  };
  EXPECT_EQ(read(header_of(512)).state, RequestReader::State::kDone);
  EXPECT_EQ(read(header_of(513)).summary, "431 headers_too_large ");
  EXPECT_EQ(read(post("Content-Length: 2000\r\n", std::string(2'000, 'x'))).state,
            RequestReader::State::kDone);
  EXPECT_EQ(read(post("Content-Length: 2001\r\n")).summary, "413 body_too_large ");
  EXPECT_EQ(read(chunked("7d0\r\n" + std::string(2'000, 'x') + "\r\n0\r\n\r\n")).state,
            RequestReader::State::kDone);
  EXPECT_EQ(read(chunked("7d1\r\n" + std::string(2'001, 'x') + "\r\n0\r\n\r\n")).summary,
            "413 body_too_large ");
}

TEST(RequestReader, BodyLimitOverrideRaisesLimitForSelectedRequests) {
  const BodyLimitOverride limit_override = [](const Request& request) {
    return request.path == "/import" && request.header("Authorization") == "me" ? 3'000 : 0;
  };
  const auto state = [&](const std::string& path, const std::string& authorization, size_t bytes) {
    RequestReader reader({.max_body_bytes = 2'000, .body_limit_override = &limit_override});
    const std::string request =
        "POST " + path + " HTTP/1.1\r\nHost: x\r\nAuthorization: " + authorization +
        "\r\nContent-Length: " + std::to_string(bytes) + "\r\n\r\n" + std::string(bytes, 'x');
    reader.consume(request);
    return reader.state() == RequestReader::State::kDone ? 200 : reader.rejection().status;
  };
  EXPECT_EQ(state("/import", "me", 3'000), 200);
  EXPECT_EQ(state("/import", "me", 3'001), 413);
  EXPECT_EQ(state("/import", "you", 2'001), 413);
  EXPECT_EQ(state("/import", "you", 2'000), 200);
  EXPECT_EQ(state("/other", "me", 2'001), 413);
}

TEST(RequestReader, RejectsExcessiveChunkFraming) {
  std::string chunks;
  for (int i = 0; i < 1'500; ++i) chunks += "1;" + std::string(20, 'e') + "\r\nx\r\n";
  EXPECT_EQ(read(chunked(chunks + "0\r\n\r\n")).summary, "413 body_too_large ");
}

TEST(RequestReader, DiscardsTrailerFields) {
  const std::string read_text =
      read(chunked("1\r\nx\r\n0\r\nIdempotency-Key: stolen\r\n\r\n")).summary;
  EXPECT_EQ(read_text, "POST /x keep|Host=x|Transfer-Encoding=chunked|x");
}

TEST(RequestReader, HandlesExpectHeader) {
  RequestReader reader({});
  const std::string header = post("Content-Length: 3\r\nExpect: 100-continue\r\n");
  EXPECT_EQ(reader.consume(header), header.size());
  EXPECT_EQ(reader.state(), RequestReader::State::kBody);
  EXPECT_TRUE(reader.expects_continue());
  EXPECT_EQ(read(post("Expect: 200-ok\r\n")).summary.substr(0, 22), "417 expectation_failed");
}

}  // namespace
}  // namespace bookstore::http

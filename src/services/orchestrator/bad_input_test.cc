// Checks that every malformed request gets exactly one error response and that the server stays
// healthy. Sends raw bytes to the real listener with all routes and no database.
#include <arpa/inet.h>
#include <gtest/gtest.h>
#include <poll.h>
#include <sys/socket.h>
#include <unistd.h>

#include "tests/fakes/orchestrator/platform.h"

namespace bookstore::orchestrator {
namespace {

constexpr char kValidBody[] =
    R"({"items":[{"book_id":"bk_0001","quantity":2}],)"
    R"("customer":{"name":"Ada","email":"ada@example.org"},)"
    R"("billing_address":{"line1":"1 Road","city":"London","postal_code":"SW1Y 4JH","country":"GB"},)"
    R"("card":{"number":"4242424242424242","expiry_month":12,"expiry_year":2030,"cvc":"123"},)"
    R"("shipping_class":"standard"})";

// Returns the valid body with the first occurrence of `piece` replaced.
std::string replaced(const std::string& piece, const std::string& other) {
  std::string body = kValidBody;
  const size_t at = body.find(piece);
  EXPECT_NE(at, std::string::npos) << piece;
  return body.replace(at, piece.size(), other);
}

std::string repeated(const std::string& text, int times) {
  std::string all;
  for (int i = 0; i < times; ++i) all += text;
  return all;
}

std::string lines(int count) {
  std::string items = repeated(R"({"book_id":"b","quantity":1},)", count);
  items.pop_back();
  return replaced(R"({"book_id":"bk_0001","quantity":2})", items);
}

std::string request(const std::string& line, const std::string& headers = "",
                    const std::string& body = "") {
  return line + " HTTP/1.1\r\nHost: shop.example\r\n" + headers + "\r\n" + body;
}

std::string post(const std::string& body, const std::string& headers = "",
                 const std::string& type = "application/json") {
  return request("POST /v1/checkout",
                 "Content-Type: " + type + "\r\nContent-Length: " + std::to_string(body.size()) +
                     "\r\n" + headers,
                 body);
}

std::string chunked(const std::string& chunks) {
  return request("POST /v1/checkout",
                 "Content-Type: application/json\r\nTransfer-Encoding: chunked\r\n", chunks);
}

struct Case {
  std::string description;
  std::string bytes;
  int status;
  std::string code;
};

std::vector<Case> json_cases() {
  std::vector<Case> cases;
  const auto malformed = [&](const std::string& description, const std::string& body) {
    cases.push_back({"JSON: " + description, post(body), 400, "malformed_json"});
  };
  malformed("empty body", "");
  malformed("whitespace only", "  \n");
  malformed("truncated", std::string(kValidBody).substr(0, 100));
  malformed("an unterminated object", "{");
  malformed("an unterminated string", R"({"items)");
  malformed("a trailing comma", R"({"items":[],})");
  malformed("a missing comma", R"({"a":1 "b":2})");
  malformed("a missing value", R"({"a":})");
  malformed("a name without quotes", "{items:[]}");
  malformed("single quotes", "{'items':[]}");
  malformed("a comment", "{/* a */}");
  malformed("two documents", "{}{}");
  malformed("trailing text", std::string(kValidBody) + "x");
  malformed("NaN", replaced("2}", "NaN}"));
  malformed("Infinity", replaced("2}", "Infinity}"));
  malformed("a leading zero", replaced("2}", "02}"));
  malformed("a plus", replaced("2}", "+2}"));
  malformed("a hexadecimal number", replaced("2}", "0x2}"));
  malformed("a bare point", replaced("2}", "2.}"));
  malformed("2^63", replaced("2}", "9223372036854775808}"));
  malformed("-2^63", replaced("2}", "-9223372036854775808}"));
  malformed("2^64", replaced("2}", "18446744073709551616}"));
  malformed("2^53 + 1", replaced("2}", "9007199254740993}"));
  malformed("1e400", replaced("2}", "1e400}"));
  malformed("-1e400", replaced("2}", "-1e400}"));
  malformed("1e16", replaced("2}", "1e16}"));
  malformed("a duplicate key", replaced(R"("quantity":2)", R"("quantity":2,"quantity":3)"));
  malformed("a duplicate key, spelled otherwise",
            replaced(R"("quantity":2)", R"("quantity":2,"\u0071uantity":3)"));
  malformed("a duplicate card", replaced(R"("shipping_class")", R"("card":{},"shipping_class")"));
  malformed("a lone surrogate", replaced("Ada", R"(\ud800)"));
  malformed("surrogates the wrong way round", replaced("Ada", R"(\udc00\ud800)"));
  malformed("an unknown escape", replaced("Ada", R"(\x41)"));
  malformed("a short escape", replaced("Ada", R"(\u12)"));
  malformed("a raw line feed in a string", replaced("Ada", "A\nda"));
  malformed("a raw NUL in a string", replaced("Ada", std::string("A\0da", 4)));
  malformed("NUL alone", std::string("\0", 1));
  malformed("an invalid UTF-8 byte", replaced("Ada", "\xff"));
  malformed("a truncated UTF-8 sequence", replaced("Ada", "\xc3"));
  malformed("an overlong slash", replaced("Ada", "\xc0\xaf"));
  malformed("a surrogate in UTF-8", replaced("Ada", "\xed\xa0\x80"));
  malformed("beyond U+10FFFF", replaced("Ada", "\xf4\x90\x80\x80"));
  malformed("a byte order mark", std::string("\xef\xbb\xbf") + kValidBody);
  malformed("UTF-16", std::string("{\0}\0", 4));
  malformed("17 arrays", repeated("[", 17) + repeated("]", 17));
  malformed("60,000 arrays", repeated("[", 60'000));
  malformed("17 objects", repeated(R"({"a":)", 17) + "1" + repeated("}", 17));
  malformed("XML", "<checkout/>");
  malformed("a form", "items=1");
  return cases;
}

std::vector<Case> field_cases() {
  std::vector<Case> cases;
  const auto invalid = [&](const std::string& description, const std::string& body) {
    cases.push_back({"field: " + description, post(body), 422, "validation_failed"});
  };
  invalid("an array", "[]");
  invalid("a string", R"("checkout")");
  invalid("a number", "1");
  invalid("null", "null");
  invalid("an empty object", "{}");
  invalid("an empty cart", replaced(R"({"book_id":"bk_0001","quantity":2})", ""));
  invalid("101 lines", lines(101));
  invalid("items as an object", replaced(R"([{"book_id":"bk_0001","quantity":2}])", "{}"));
  invalid("items as null", replaced(R"([{"book_id":"bk_0001","quantity":2}])", "null"));
  invalid("an item that is a string", replaced(R"({"book_id":"bk_0001","quantity":2})", R"("bk")"));
  invalid("no quantity", replaced(R"(,"quantity":2)", ""));
  invalid("no copies", replaced("2}", "0}"));
  invalid("a negative quantity", replaced("2}", "-1}"));
  invalid("negative zero copies", replaced("2}", "-0}"));
  invalid("100 copies", replaced("2}", "100}"));
  invalid("half a copy", replaced("2}", "1.5}"));
  invalid("a tiny number of copies", replaced("2}", "1e-400}"));
  invalid("copies in words", replaced("2}", R"("two"})"));
  invalid("copies as true", replaced("2}", "true}"));
  invalid("copies as an array", replaced("2}", "[2]}"));
  invalid("an empty book id", replaced("bk_0001", ""));
  invalid("a book id with a path", replaced("bk_0001", "../../etc/passwd"));
  invalid("a book id with SQL", replaced("bk_0001", "x'; DROP TABLE orders.orders; --"));
  invalid("a book id with NUL", replaced("bk_0001", R"(b\u0000k)"));
  invalid("a book id of 65 letters", replaced("bk_0001", std::string(65, 'b')));
  invalid("a client-supplied price", replaced("2}", R"(2,"price":1})"));
  invalid("a negative total",
          replaced(R"("shipping_class")",
                   R"("expected_total":{"currency":"EUR","minor":-1},"shipping_class")"));
  invalid("a total without a currency",
          replaced(R"("shipping_class")", R"("expected_total":{"minor":1},"shipping_class")"));
  invalid("a currency symbol instead of a code",
          replaced(R"("shipping_class")",
                   R"("expected_total":{"currency":"€","minor":1},"shipping_class")"));
  invalid("an unknown field", replaced(R"("shipping_class")", R"("coupon":"X","shipping_class")"));
  invalid("an unknown field of the card", replaced(R"("cvc")", R"("pin":"1","cvc")"));
  invalid("__proto__", replaced(R"("shipping_class")", R"("__proto__":{},"shipping_class")"));
  invalid("a card number as a name", replaced("Ada", "4012 8888 8888 1881"));
  invalid("a card number in an address", replaced("1 Road", "card 4012-8888-8888-1881, thanks"));
  invalid("no customer", replaced(R"("customer":{"name":"Ada","email":"ada@example.org"},)", ""));
  invalid("a blank name", replaced("Ada", "   "));
  invalid("a name of 201 letters", replaced("Ada", std::string(201, 'a')));
  invalid("a name with NUL", replaced("Ada", R"(A\u0000da)"));
  invalid("a name with an escape character", replaced("Ada", R"(A\u001b[2Jda)"));
  invalid("a name with DEL", replaced("Ada", "A\x7f"));
  invalid("a name as a number", replaced(R"("Ada")", "1"));
  invalid("a card number as a postal code", replaced("SW1Y 4JH", "4012888888881881"));
  invalid("a gift without a street",
          replaced(R"("shipping_class")",
                   R"("shipping_address":{"city":"Porto","country":"PT"},"shipping_class")"));
  invalid("an e-mail of 255 letters", replaced("ada@", std::string(243, 'a') + "@"));
  invalid("an e-mail as null", replaced(R"("ada@example.org")", "null"));
  invalid("a country by name", replaced("GB", "United Kingdom"));
  invalid("a country of three letters", replaced("GB", "GBR"));
  invalid("no country", replaced(R"(,"country":"GB")", ""));
  invalid("a card number with letters", replaced("4242424242424242", "4242x"));
  invalid("a card number of blanks", replaced("4242424242424242", " - "));
  invalid("a card number as a fraction", replaced(R"("4242424242424242")", "4242.5"));
  invalid("a card number of 33 digits", replaced("4242424242424242", std::string(33, '4')));
  invalid("a card number in Roman digits", replaced("4242424242424242", "ⅣⅡⅣⅡ"));
  invalid("month 0", replaced("12,", "0,"));
  invalid("month 13", replaced("12,", "13,"));
  invalid("a month by name", replaced("12,", R"("December",)"));
  invalid("a year of three digits", replaced("2030", "130"));
  invalid("no code", replaced(R"(,"cvc":"123")", ""));
  invalid("a code as a fraction", replaced(R"("123")", "12.3"));
  invalid("a code of five digits", replaced(R"("123")", R"("12345")"));
  invalid("a code with letters", replaced(R"("123")", R"("12a")"));
  invalid("an unknown shipping class", replaced("standard", "owl"));
  return cases;
}

std::vector<Case> http_cases() {
  const std::string valid_body = kValidBody, length = std::to_string(valid_body.size());
  const std::string json = "Content-Type: application/json\r\n";
  return {
      {"a body without a type", post(valid_body, "", ""), 415, "unsupported_media_type"},
      {"a form", post(valid_body, "", "application/x-www-form-urlencoded"), 415,
       "unsupported_media_type"},
      {"text", post(valid_body, "", "text/plain"), 415, "unsupported_media_type"},
      {"another character set", post(valid_body, "", "application/json; charset=utf-16"), 415,
       "unsupported_media_type"},
      {"gzip", post(valid_body, "Content-Encoding: gzip\r\n"), 415, "unsupported_media_type"},
      {"no body at all", request("POST /v1/checkout", json), 400, "malformed_json"},
      {"a body of 65,537 bytes", post(std::string(65'537, ' ')), 413, "body_too_large"},
      {"a body of a megabyte", post(std::string(1 << 20, ' ')), 413, "body_too_large"},
      {"a Content-Length of 2^63",
       request("POST /v1/checkout", json + "Content-Length: 9223372036854775808\r\n"), 413,
       "body_too_large"},
      {"a header block of 33 kB",
       request("GET /v1/books", "A: " + std::string(33'000, 'a') + "\r\n"), 431,
       "headers_too_large"},
      {"6,000 headers", request("GET /v1/books", repeated("A: b\r\n", 6'000)), 431,
       "headers_too_large"},
      {"a target of 33 kB", request("GET /" + std::string(33'000, 'a')), 431, "headers_too_large"},
      {"GET of a POST-only route", request("GET /v1/orders/ord_1/cancel"), 405,
       "method_not_allowed"},
      {"DELETE of an order", request("DELETE /v1/orders/ord_1"), 405, "method_not_allowed"},
      {"PUT of a book", request("PUT /v1/books/b"), 405, "method_not_allowed"},
      {"PATCH of the books", request("PATCH /v1/books"), 405, "method_not_allowed"},
      {"TRACE", request("TRACE /v1/books"), 405, "method_not_allowed"},
      {"an unknown method", request("FROBNICATE /v1/books"), 405, "method_not_allowed"},
      {"a lower-case method", request("get /v1/books"), 405, "method_not_allowed"},
      {"an unknown path", request("GET /v1/nothing"), 404, "no_such_route"},
      {"a path in capitals", request("GET /V1/BOOKS"), 404, "no_such_route"},
      {"a trailing slash", request("GET /v1/books/"), 404, "no_such_route"},
      {"two slashes", request("GET //v1/books"), 404, "no_such_route"},
      {"path traversal", request("GET /../../etc/passwd"), 404, "no_such_route"},
      {"path traversal from a route", request("GET /v1/books/../../metrics"), 404, "no_such_route"},
      {"percent-encoded path traversal", request("GET /v1/books/%2e%2e%2f%2e%2e%2fetc%2fpasswd"),
       404, "no_such_book"},
      {"NUL in a path", request("GET /v1/books/b%00"), 404, "no_such_book"},
      {"a line feed in a path", request("GET /v1/orders/ord_1%0d%0aX:y"), 404, "no_such_order"},
      {"half an escape in a path", request("GET /v1/books/%4"), 400, "malformed_request"},
      {"a broken escape in a query", request("GET /v1/books?limit=%zz"), 400, "malformed_request"},
      {"a malformed order id", request("GET /v1/orders/1"), 404, "no_such_order"},
      {"absolute-form of an unknown path", request("GET http://other.example/x"), 404,
       "no_such_route"},
      {"absolute-form with a password", request("GET http://u:p@shop.example/v1/books"), 400,
       "malformed_request"},
      {"absolute-form of another scheme", request("GET ftp://shop.example/"), 400,
       "malformed_request"},
      {"authority-form", request("CONNECT shop.example:443"), 400, "malformed_request"},
      {"asterisk-form with GET", request("GET *"), 400, "malformed_request"},
      {"a fragment", request("GET /v1/books#a"), 400, "malformed_request"},
      {"a relative target", request("GET v1/books"), 400, "malformed_request"},
      {"no host", "GET /v1/books HTTP/1.1\r\n\r\n", 400, "malformed_request"},
      {"two hosts", request("GET /v1/books", "Host: other.example\r\n"), 400, "malformed_request"},
      {"HTTP/0.9", "GET /v1/books\r\n\r\n", 400, "malformed_request"},
      {"HTTP/3.0", "GET /v1/books HTTP/3.0\r\nHost: x\r\n\r\n", 400, "malformed_request"},
      {"HTTP/2's preface", "PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n", 400, "malformed_request"},
      {"TLS", std::string("\x16\x03\x01\x02\x00\x01\x00\x01\xfc\x03\x03\r\n\r\n", 15), 400,
       "malformed_request"},
      {"garbage", "\x80\x81\x82\r\n\r\n", 400, "malformed_request"},
      {"length and chunks",
       request("POST /v1/checkout",
               json + "Content-Length: " + length + "\r\nTransfer-Encoding: chunked\r\n",
               "0\r\n\r\nGET /metrics HTTP/1.1\r\nHost: x\r\n\r\n"),
       400, "malformed_request"},
      {"two lengths", post(valid_body, "Content-Length: 1\r\n"), 400, "malformed_request"},
      {"the same length twice", post(valid_body, "Content-Length: " + length + "\r\n"), 400,
       "malformed_request"},
      {"a negative length", request("POST /v1/checkout", json + "Content-Length: -1\r\n"), 400,
       "malformed_request"},
      {"chunks within gzip",
       request("POST /v1/checkout", json + "Transfer-Encoding: gzip, chunked\r\n"), 400,
       "malformed_request"},
      {"an encoding after chunked",
       request("POST /v1/checkout", json + "Transfer-Encoding: chunked, gzip\r\n"), 400,
       "malformed_request"},
      {"a blank before the colon", post(valid_body, "Transfer-Encoding : chunked\r\n"), 400,
       "malformed_request"},
      {"a folded header", post(valid_body, "A: b\r\n c\r\n"), 400, "malformed_request"},
      {"a bare line feed", "GET /v1/books HTTP/1.1\nHost: x\n\n", 400, "malformed_request"},
      {"a bare carriage return", request("GET /v1/books", "A: b\rC: d\r\n"), 400,
       "malformed_request"},
      {"NUL in a header", request("GET /v1/books", std::string("A: b\0c\r\n", 8)), 400,
       "malformed_request"},
      {"a non-numeric chunk size", chunked("zz\r\n"), 400, "malformed_request"},
      {"a chunk's size with a sign", chunked("-1\r\n"), 400, "malformed_request"},
      {"a chunk's size beyond 2^64", chunked("FFFFFFFFFFFFFFFFF\r\n"), 400, "malformed_request"},
      {"an unterminated chunk", chunked("1\r\nab\r\n"), 400, "malformed_request"},
      {"an oversized chunk extension", chunked("1;" + std::string(2'000, 'e') + "\r\n"), 400,
       "malformed_request"},
      {"chunks beyond 64 KiB", chunked("10001\r\n" + std::string(65'537, ' ') + "\r\n0\r\n\r\n"),
       413, "body_too_large"},
      {"two keys", post(valid_body, "Idempotency-Key: a\r\nIdempotency-Key: b\r\n"), 400,
       "malformed_request"},
      {"an unsupported Expect header", post(valid_body, "Expect: payment\r\n"), 417,
       "expectation_failed"},
      {"a limit of zero", request("GET /v1/books?limit=0"), 400, "invalid_parameter"},
      {"a non-numeric limit", request("GET /v1/books?limit=ten"), 400, "invalid_parameter"},
      {"a limit beyond 2^64", request("GET /v1/books?limit=99999999999999999999"), 400,
       "invalid_parameter"},
      {"an operator without a token", request("GET /admin/v1/orders"), 401, "token_missing"},
      {"an operator with another token",
       request("GET /admin/v1/orders", "Authorization: Bearer " + std::string(64, '0') + "\r\n"),
       403, "token_wrong"},
  };
}

class BadInputTest : public ::testing::Test {
 protected:
  ~BadInputTest() override {
    EXPECT_EQ(platform_.backends.runner.counters().started.value(), 0u)
        << "an invalid request started a checkout";
  }

  // Sends `bytes` and returns everything that the server writes before it closes the connection.
  std::string send(const std::string& bytes) {
    const int fd = socket(AF_INET, SOCK_STREAM, 0);
    sockaddr_in address{.sin_family = AF_INET, .sin_port = htons(static_cast<uint16_t>(port_))};
    inet_pton(AF_INET, "127.0.0.1", &address.sin_addr);
    EXPECT_EQ(connect(fd, reinterpret_cast<sockaddr*>(&address), sizeof address), 0);
    for (size_t sent = 0; sent < bytes.size();) {
      const ssize_t written = ::send(fd, bytes.data() + sent, bytes.size() - sent, MSG_NOSIGNAL);
      if (written <= 0) break;  // The server has closed the connection.
      sent += static_cast<size_t>(written);
    }
    shutdown(fd, SHUT_WR);
    std::string response;
    char chunk[4096];
    for (;;) {
      pollfd readable{fd, POLLIN, 0};
      if (poll(&readable, 1, 20'000) <= 0) break;
      const ssize_t received = recv(fd, chunk, sizeof chunk, 0);
      if (received <= 0) break;
      response.append(chunk, static_cast<size_t>(received));
    }
    close(fd);
    return response;
  }

  void check(const Case& bad) {
    SCOPED_TRACE(bad.description);
    const std::string response = send(bad.bytes);
    EXPECT_EQ(response.substr(0, 13), "HTTP/1.1 " + std::to_string(bad.status) + " ");
    const size_t end = response.find("\r\n\r\n");
    ASSERT_NE(end, std::string::npos) << response;
    const auto body = json::parse(std::string_view(response).substr(end + 4));
    ASSERT_TRUE(body.ok() && body->is_object()) << response;  // Exactly one response.
    EXPECT_EQ(std::string(body->at("code").as_string()), bad.code) << response;
    EXPECT_EQ(body->at("status").as_int64(), bad.status);
    // Searches for eight digits, because four could occur in a random id by chance.
    EXPECT_EQ(response.find("42424242"), std::string::npos) << "the response leaks the card number";
    const std::string healthy = send(request("GET /healthz", "Connection: close\r\n"));
    EXPECT_EQ(healthy.substr(0, 12), "HTTP/1.1 200");
  }

  base::SystemClock clock_;
  Platform platform_{kNoDatabase, clock_};
  const int port_ = platform_.listen();
};

TEST_F(BadInputTest, RejectsMalformedJson) {
  for (const Case& bad : json_cases()) check(bad);
}

TEST_F(BadInputTest, RejectsInvalidCheckoutFields) {
  for (const Case& bad : field_cases()) check(bad);
}

TEST_F(BadInputTest, RejectsInvalidHttpRequests) {
  for (const Case& bad : http_cases()) check(bad);
}

}  // namespace
}  // namespace bookstore::orchestrator

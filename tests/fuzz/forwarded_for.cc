// Fuzzes X-Forwarded-For parsing. Behind a trusted proxy the client must be a valid IP address.
// From an untrusted peer the header must be ignored.
#include <cstdint>
#include <string>

#include "base/ip_address.h"
#include "expect.h"
#include "http/trusted_proxies.h"

extern "C" int LLVMFuzzerTestOneInput(const uint8_t* data, size_t size) {
  bookstore::http::Request request;
  request.remote_address = "127.0.0.1";
  request.headers.add("X-Forwarded-For", std::string(reinterpret_cast<const char*>(data), size));
  const std::string client = bookstore::http::TrustedProxies().client_address(request);
  FUZZ_EXPECT(bookstore::base::IpAddress::parse(client).has_value());
  request.remote_address = "192.0.2.1";
  FUZZ_EXPECT(bookstore::http::TrustedProxies().client_address(request) == "192.0.2.1");
  return 0;
}

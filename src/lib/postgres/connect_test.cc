#include "postgres/connect.h"

#include <dlfcn.h>
#include <netdb.h>

#include <atomic>
#include <string_view>
#include <thread>

#include "gmock/gmock.h"
#include "gtest/gtest.h"

namespace {

std::atomic<bool> dns_hangs;

}  // namespace

extern "C" [[gnu::visibility("default")]] int getaddrinfo(const char* name, const char* service,
                                                          const addrinfo* hints, addrinfo** found) {
  if (std::string_view(name) == "hanging.test") dns_hangs.wait(true);
  if (std::string_view(name) != "loopback.test") return EAI_NONAME;
  const auto real = reinterpret_cast<decltype(&getaddrinfo)>(dlsym(RTLD_NEXT, "getaddrinfo"));
  return real("127.0.0.1", service, hints, found);
}

namespace bookstore::postgres {
namespace {

using ::testing::HasSubstr;

std::string connection_error(const std::string& host, base::DurationMs timeout_ms = 60'000) {
  const base::SystemClock clock;
  return connect_to_primary("port=1 host=" + host, clock, base::Deadline::after(clock, timeout_ms))
      .status()
      .ToString();
}

TEST(Connect, ReportsUnknownHostName) {
  EXPECT_THAT(connection_error("unknown.test"), HasSubstr("could not translate host name"));
}

TEST(Connect, HangingLookupsEndAtTheDeadlineAndAreLimitedPerServer) {
  dns_hangs = true;
  for (int i = 0; i < 64; ++i)
    EXPECT_THAT(connection_error("hanging.test", 1), HasSubstr("deadline; DNS has not answered"));
  EXPECT_THAT(connection_error("hanging.test"), HasSubstr("earlier lookups"));
  EXPECT_THAT(connection_error("loopback.test"), HasSubstr("Connection refused"));

  dns_hangs = false;
  dns_hangs.notify_all();
  while (connection_error("hanging.test").find("could not translate") == std::string::npos)
    std::this_thread::yield();
}

}  // namespace
}  // namespace bookstore::postgres

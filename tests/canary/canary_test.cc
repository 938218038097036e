// Checks that card data never leaks. Sends canary card numbers and security codes through a real
// platform in every way that a client might, including in the wrong fields and while processes
// crash. Then scans the responses, metrics, logs, Raft log and snapshots, database files (including
// the WAL), a database dump and process memory, and checks that no core dump was written.
#include <gmock/gmock.h>
#include <signal.h>
#include <sys/resource.h>
#include <sys/wait.h>
#include <unistd.h>

#include <cstdio>
#include <fstream>

#include "absl/strings/str_cat.h"
#include "base/check.h"
#include "running_platform.h"
#include "secret_scanner.h"
#include "tests/harness/assert_ok.h"

namespace bookstore::integration {
namespace {

namespace fs = std::filesystem;
using ::testing::IsEmpty;
using ::testing::Not;

constexpr char kCode[] = "7391";
// A random card number can contain the same digits, but not the quotes.
constexpr char kQuotedCode[] = "\"7391\"";

std::string output_of(const std::string& command) {
  std::string output;
  // NOLINTNEXTLINE(bugprone-command-processor): the test builds the command itself.
  FILE* pipe = popen(command.c_str(), "r");
  BOOKSTORE_CHECK(pipe != nullptr, "popen() failed");
  char chunk[1 << 16];
  while (const size_t bytes_read = fread(chunk, 1, sizeof chunk, pipe))
    output.append(chunk, bytes_read);
  EXPECT_EQ(pclose(pipe), 0) << command;
  return output;
}

std::string replaced(std::string text, const std::string& from, const std::string& to) {
  const size_t at = text.find(from);
  EXPECT_NE(at, std::string::npos) << from;
  return text.replace(at, from.size(), to);
}

class Canary : public RunningPlatform {
 protected:
  static void SetUpTestSuite() {
    if (!TestPlatform::reason_to_skip().empty()) return;
    const rlimit unlimited{RLIM_INFINITY, RLIM_INFINITY};  // Inherited by the services.
    setrlimit(RLIMIT_CORE, &unlimited);
    TestPlatform::Settings settings;
    for (const auto& group : platform::service_groups()) {
      for (const platform::ServiceInstance& service : group) {
        settings.arguments[service.name] = {"--log-level", "debug"};
      }
    }
    start_platform(std::move(settings));
  }

  // Returns a new random card number and registers it with the scanner.
  std::string new_canary_number() {
    const std::string number = cli::make_card_number(platform().random());
    scanner_.add_number(number);
    return number;
  }
  // Returns a checkout body for a new shopper, with a canary card number and kCode.
  std::string body(const TestBook& book = kPlenty, int64_t quantity = 1) {
    cli::Shopper buyer = shopper();
    buyer.card_number = new_canary_number();
    return replaced(cli::checkout_body(buyer, {book.id, quantity}), R"("cvc":"123")",
                    absl::StrCat(R"("cvc":")", kCode, "\""));
  }
  http::Response send(const std::string& method, const std::string& target, http::Headers headers,
                      const std::string& text) {
    http::Client client("127.0.0.1", platform().endpoints().http_port, platform().clock());
    if (!text.empty() && !headers.has("Content-Type"))
      headers.add("Content-Type", "application/json");
    const auto response = client.request(method, target, headers, text, within(20'000));
    if (!response.ok()) return {.status = 0};
    responses_ += response->body;
    for (const auto& [name, value] : response->headers)
      absl::StrAppend(&responses_, name, ": ", value, "\n");
    return *response;
  }
  http::Response checkout(const std::string& text) {
    return send("POST", "/v1/checkout", {{"Idempotency-Key", new_key()}}, text);
  }
  void expect_no_leaks(const std::string& what, const std::vector<std::string>& found) {
    EXPECT_THAT(found, IsEmpty()) << what;
  }
  static fs::path data_directory() {
    auto rows = platform().pool().query({"SHOW data_directory"}, {}, within(10'000));
    BOOKSTORE_CHECK(rows.ok(), rows.status().ToString());
    return rows->row_or_die().text("data_directory");
  }
  static void sql(const std::string& statement) {
    const auto rows = platform().pool().query({statement}, {}, within(60'000));
    EXPECT_TRUE(rows.ok()) << rows.status() << " in " << statement;
  }
  static std::string dump() {
    const std::string dump_program = output_of("ls /usr/lib/postgresql/*/bin/pg_dump | tail -n 1");
    return output_of(dump_program.substr(0, dump_program.find('\n')) + " '" +
                     platform().endpoints().database + "'");
  }
  // Lists the core dumps in `folder`. The services run in this process's working directory, so they
  // would write theirs to the default folder.
  static std::vector<fs::path> cores(const fs::path& folder = ".") {
    std::vector<fs::path> files;
    for (const auto& entry : fs::directory_iterator(folder)) {
      if (entry.path().filename().string().starts_with("core") && entry.is_regular_file()) {
        files.push_back(entry.path());
      }
    }
    return files;
  }
  // Forks a child that aborts with `number` in memory, in a new temporary folder. Returns the
  // folder, or an empty path if the child did not dump core.
  static fs::path dump_core_containing(const std::string& number) {
    std::string folder = fs::temp_directory_path() / "canary-core-XXXXXX";
    BOOKSTORE_CHECK(mkdtemp(folder.data()) != nullptr, "mkdtemp() failed");
    const pid_t child = fork();
    if (child == 0) {
      if (chdir(folder.c_str()) != 0) _exit(1);
      const std::string held = number + number;
      raise(SIGABRT);
      _exit(held.empty() ? 1 : 0);
    }
    int status = 0;
    waitpid(child, &status, 0);
    return WCOREDUMP(status) ? fs::path(folder) : fs::path();
  }

  canary::SecretScanner scanner_;
  std::string responses_;
};

TEST_F(Canary, CardDataIsNotReturnedLoggedOrStored) {
  scanner_.add_code(kCode);
  const size_t cores_before = cores().size();

  // Cover each checkout outcome: accepted, out of stock, invalid card and in review.
  std::vector<std::string> accepted;
  for (int i = 0; i < 5; ++i) {
    const http::Response response = checkout(replaced(body(), kQuotedCode, "\"739\""));
    EXPECT_EQ(response.status, 202) << response.body;
    accepted.push_back(text_of(response, "/id"));
  }
  EXPECT_EQ(checkout(replaced(body(kSoldOut), kQuotedCode, "\"739\"")).status, 409);
  for (const std::string& id : accepted) wait_for_outcome(id);
  EXPECT_EQ(checkout(body()).status, 422) << "a four-digit code is invalid for Visa";
  std::string wrong_digit = cli::make_card_number(platform().random());
  wrong_digit.back() = wrong_digit.back() == '9' ? '0' : static_cast<char>(wrong_digit.back() + 1);
  scanner_.add_number(wrong_digit);
  cli::Shopper mistyped = shopper();
  mistyped.card_number = wrong_digit;
  EXPECT_EQ(checkout(cli::checkout_body(mistyped, {kPlenty.id, 1})).status, 422);
  cli::Shopper suspicious = shopper();
  suspicious.email = new_key() + "@mailinator.com";
  suspicious.card_number = new_canary_number();
  const http::Response in_review = checkout(cli::checkout_body(suspicious, {kAlsoPlenty.id, 4}));
  EXPECT_EQ(text_of(in_review, "/status"), "in_review");

  // Send card numbers in other fields, in malformed bodies, in headers and in URLs.
  for (const char* field :
       {R"("name":")", R"("email":")", R"("line1":")", R"("city":")", R"("book_id":")",
        R"("cvc":")", R"("shipping_class":")", R"("country":")", R"("postal_code":")"}) {
    const int status = checkout(replaced(body(), field, field + new_canary_number() + ".")).status;
    EXPECT_TRUE(status == 422 || status == 400) << field << " " << status;
  }
  checkout(replaced(body(), "{", absl::StrCat("{\"", new_canary_number(), "\":1,")));
  checkout(replaced(body(), "{", absl::StrCat("{\"note\":\"", new_canary_number(), "\",")));
  checkout(replaced(body(), R"("quantity":1)", absl::StrCat("\"quantity\":", new_canary_number())));
  checkout(body() + new_canary_number());
  checkout(body().substr(0, 200) + new_canary_number());
  const std::string number = new_canary_number();
  send("POST", "/v1/checkout", {{"Idempotency-Key", number}, {"Content-Type", "text/plain"}},
       body());
  send("POST", "/v1/checkout", {{"Idempotency-Key", number}}, body());
  send("POST", "/v1/checkout?card=" + number, {{"Idempotency-Key", new_key()}}, body());
  send("GET", "/v1/books/" + number, {{"X-Request-Id", number}, {"traceparent", number}}, "");
  send("GET", "/v1/orders/" + number, {{"User-Agent", number}, {"Prefer", number}}, "");
  send("GET", "/v1/books?cursor=" + number, {{"X-Forwarded-For", number}}, "");
  send("GET", "/" + number, {{"Authorization", "Bearer " + number}}, "");
  send("POST", "/v1/checkout", {{"Idempotency-Key", new_key()}},
       absl::StrCat(R"({"creditCard":{"number":")", new_canary_number(), R"(","cvv":")", kCode,
                    R"("}})"));

  // Crash each service that handles card data. SIGABRT dumps core unless the service disables it.
  for (const char* service : {"verification", "payment", "fraud", "executor", "orchestrator"}) {
    for (int i = 0; i < 3; ++i) checkout(body());
    ASSERT_OK(platform().kill_service(service, SIGABRT)) << service;
    for (int i = 0; i < 3; ++i) checkout(body());
    ASSERT_OK(platform().wait_ready(service)) << service;
  }

  expect_no_leaks("responses", scanner_.find(responses_));
  for (const auto& group : platform::service_groups()) {
    for (const platform::ServiceInstance& service : group) {
      http::Client client("127.0.0.1", platform::readiness_port(service, platform().endpoints()),
                          platform().clock());
      const auto metrics = client.request("GET", "/metrics", {}, "", within(10'000));
      ASSERT_OK(metrics) << service.name;
      expect_no_leaks(service.name + "'s metrics", scanner_.find(metrics->body));
    }
  }
  sql("CHECKPOINT");
  expect_no_leaks("the database's files", scanner_.find_in_files(data_directory()));
  const std::string dumped = dump();
  EXPECT_THAT(dumped, ::testing::HasSubstr(accepted.front())) << "dumped the wrong database";
  expect_no_leaks("a dump", scanner_.find(dumped));
  expect_no_leaks("logs, order log and snapshots", scanner_.find_in_files(platform().folder()));
  EXPECT_EQ(cores().size(), cores_before) << "a service dumped core";
}

// After an order finishes, its card number must not remain in any process's memory, including freed
// memory and gRPC's send and receive buffers.
TEST_F(Canary, CardNumberIsErasedFromProcessMemory) {
  // Scan after every order, because the next order's buffers could overwrite a leak.
  for (int i = 0; i < 5; ++i) {
    EXPECT_EQ(checkout(body()).status, 422) << "a four-digit code is invalid for Visa";
    const http::Response response = checkout(replaced(body(), kQuotedCode, "\"739\""));
    ASSERT_EQ(response.status, 202) << response.body;
    wait_for_outcome(text_of(response, "/id"));
    for (const auto& group : platform::service_groups()) {
      for (const platform::ServiceInstance& service : group) {
        expect_no_leaks(service.name, scanner_.find_in_memory(platform().view(service.name).pid));
      }
    }
  }
}

// Positive control: the same scans detect a number that is planted on purpose.
TEST_F(Canary, PlantedNumberIsDetected) {
  const std::string number = new_canary_number();
  EXPECT_THAT(scanner_.find_in_files(platform().folder()), IsEmpty());
  std::ofstream(platform().folder() / "logs/planted.log") << "card=" << number << "\n";
  EXPECT_THAT(scanner_.find_in_files(platform().folder()), Not(IsEmpty())) << "log";
  fs::remove(platform().folder() / "logs/planted.log");
  EXPECT_THAT(scanner_.find_in_memory(getpid()), Not(IsEmpty())) << "memory";

  // Write three rows, because a WAL page boundary may split one of them.
  sql("CREATE TABLE orders.planted AS SELECT '" + number +
      "'::text AS card FROM generate_series(1, 3)");
  sql("CHECKPOINT");
  EXPECT_THAT(scanner_.find_in_files(data_directory() / "base"), Not(IsEmpty())) << "table";
  EXPECT_THAT(scanner_.find_in_files(data_directory() / "pg_wal"), Not(IsEmpty())) << "WAL";
  EXPECT_THAT(scanner_.find(dump()), Not(IsEmpty())) << "dump";
  sql("DROP TABLE orders.planted");

  std::ifstream pattern_file("/proc/sys/kernel/core_pattern");
  std::string pattern;
  std::getline(pattern_file, pattern);
  const fs::path core = dump_core_containing(number);
  if (pattern.starts_with('|') || pattern.starts_with('/')) return;  // Cores are written elsewhere.
  ASSERT_FALSE(core.empty())
      << "core dumps are disabled on this host, so the core dump check is ineffective";
  EXPECT_THAT(scanner_.find_in_files(core), Not(IsEmpty())) << "core";
  fs::remove_all(core);
}

}  // namespace
}  // namespace bookstore::integration

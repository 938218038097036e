// Runs bookstorectl against a fake admin API and checks its requests, output and exit codes.
#include "cli/ctl.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>
#include <unistd.h>

#include <filesystem>
#include <fstream>

#include "cli/orders/orders_command.h"
#include "http/problem.h"
#include "http/server.h"

namespace bookstore::cli {
namespace {

using ::testing::HasSubstr;
using ::testing::IsEmpty;

constexpr char kId[] = "ord_01J0000000000000000000000A";

class CtlTest : public ::testing::Test {
 protected:
  struct SentRequest {
    std::string path, query, token, if_match, body;
  };

  CtlTest()
      : token_file_(std::filesystem::temp_directory_path() /
                    ("ctl-test-" + std::to_string(getpid()) + ".token")) {
    std::ofstream(token_file_) << std::string(64, 'a') << "\n";
    std::filesystem::permissions(token_file_, std::filesystem::perms(0600));
    const std::string order = "/admin/v1/orders/{id}";
    for (const std::string& path : {std::string("/admin/v1/orders"), order}) serve("GET", path);
    for (const char* action : {"approve", "decline", "retry", "abort"})
      serve("POST", order + "/" + action);
    serve("GET", order + "/fraud");
    serve("POST", "/admin/v1/customers/{action}");
    serve("GET", "/admin/v1/breakers");
    serve("POST", "/admin/v1/breakers/{target}/{traffic_class}/{mode}");
    server_ = std::make_unique<http::Server>(http::Server::Config{.listen = "127.0.0.1:0"}, router_,
                                             clock_, random_);
    const auto port = server_->start();
    EXPECT_TRUE(port.ok()) << port.status();
    url_ = "http://127.0.0.1:" + std::to_string(port.value_or(0));
  }
  ~CtlTest() override {
    server_.reset();
    std::filesystem::remove(token_file_);
  }

  void serve(const std::string& method, const std::string& path) {
    router_.add(method, path, [this](const std::shared_ptr<http::Exchange>& exchange) {
      const http::Request& request = exchange->request();
      std::string query;
      for (const auto& [name, value] : request.query) query += name + "=" + value + ";";
      sent_.push_back({request.path, query, std::string(request.header("Authorization")),
                       std::string(request.header("If-Match")), request.body});
      http::Response response = request.method == "GET" ? get_ : post_;
      if (request.path.ends_with("/fraud")) response = fraud_;
      response.headers.set("ETag", "\"2\"");
      exchange->respond(std::move(response));
    });
  }
  static http::Response problem(int status, const std::string& code, const std::string& detail) {
    http::Problem problem;
    problem.status = status;
    problem.code = code;
    problem.title = "No";
    problem.detail = detail;
    return http::problem_response(problem);
  }

  int run(std::vector<const char*> arguments, bool add_target = true) {
    arguments.insert(arguments.begin(), "bookstorectl");
    if (add_target)
      arguments.insert(arguments.end(),
                       {"--url", url_.c_str(), "--token-file", token_file_.c_str()});
    testing::internal::CaptureStdout();
    testing::internal::CaptureStderr();
    const int exit_code = run_ctl(static_cast<int>(arguments.size()), arguments.data());
    out_ = testing::internal::GetCapturedStdout();
    err_ = testing::internal::GetCapturedStderr();
    return exit_code;
  }

  const std::filesystem::path token_file_;
  base::SystemClock clock_;
  base::SystemRandom random_;
  http::Router router_;
  http::Response get_ = {200,
                         {},
                         R"({"id":"ord_01J0000000000000000000000A","status":"in_review",)"
                         R"("items":[],"next_cursor":null})"};
  http::Response post_ = {
      200, {}, R"({"id":"ord_01J0000000000000000000000A","status":"accepted"})"};
  http::Response fraud_;
  std::vector<SentRequest> sent_;  // written by the server's thread while run() waits for it
  std::unique_ptr<http::Server> server_;
  std::string url_, out_, err_;
};

TEST_F(CtlTest, EraseWithoutConfirmationSendsOnlyADryRun) {
  post_.body = R"({"dry_run":true,"orders":{"count":1,"ids":["ord_1"]},)"
               R"("related_orders":{"count":0,"ids":[]}})";
  EXPECT_EQ(run({"customers", "erase", "ada@example.org"}), kCtlRejected);
  EXPECT_THAT(err_, HasSubstr("--yes"));
  EXPECT_EQ(run({"customers", "erase", "ada@example.org", "--dry-run", "--yes"}), kCtlSuccess);
  EXPECT_THAT(out_, HasSubstr("ord_1"));
  for (const SentRequest& request : sent_)
    EXPECT_EQ(request.body, R"({"email":"ada@example.org","dry_run":true})");
  EXPECT_EQ(run({"customers", "erase", "ada@example.org", "--yes"}), kCtlSuccess);
  EXPECT_EQ(sent_.back().body, R"({"email":"ada@example.org","dry_run":false})");
}

TEST_F(CtlTest, ExportOfUnknownAddressReturnsNoSuchOrder) {
  post_.body = R"({"orders":[],"next_cursor":null})";
  EXPECT_EQ(run({"customers", "export", "ada@example.org"}), kCtlNoSuchOrder);
}

TEST_F(CtlTest, RemotePlainHttpIsRefusedUnlessAllowed) {
  // Linux routes 0.0.0.0 to this host, but it is not a loopback address.
  url_ = "http://0.0.0.0" + url_.substr(url_.rfind(':'));
  EXPECT_EQ(run({"orders", "show", kId}), kCtlUsage);
  EXPECT_THAT(err_, HasSubstr("--allow-plain-http"));
  EXPECT_THAT(sent_, IsEmpty());
  EXPECT_EQ(run({"orders", "show", kId, "--allow-plain-http"}), kCtlSuccess);
}

TEST_F(CtlTest, ShowPrintsContributionsAndLabelOrWhyTheyAreMissing) {
  get_.body = R"({"status":"completed","operator":{"fraud":{"score":0.62}}})";
  fraud_.body = R"({"assessment":{"active":{"scorer":"model","version":"m1","score":0.62,)"
                R"("verdict":"review","contributions":[{"code":"amount","weight":1.2},)"
                R"({"code":"night","weight":0.3}]},"shadow":null},"label":{"label":"fraud",)"
                R"("source":"refund","known_at":"2026-03-14T00:00:00.000Z"}})";
  EXPECT_EQ(run({"orders", "show", kId}), kCtlSuccess);
  EXPECT_THAT(out_, HasSubstr("model m1: 0.62, review; amount 1.20, night 0.30\n"));
  EXPECT_THAT(out_, HasSubstr("fraud (refund), known since 2026-03-14T00:00:00Z\n"));

  fraud_ = problem(503, "fraud_service_unavailable", "");
  EXPECT_EQ(run({"orders", "show", kId}), kCtlSuccess);
  EXPECT_THAT(out_, HasSubstr("fraud_service_unavailable"));
}

TEST_F(CtlTest, DeclineAsFraudSendsLabelAndPrintsWarning) {
  EXPECT_EQ(run({"orders", "review", kId, "--approve", "--fraud"}), kCtlUsage);
  post_.body = R"({"status":"rejected","warning":"No label."})";
  EXPECT_EQ(run({"orders", "review", kId, "--decline", "--fraud", "--by", "ada"}), kCtlSuccess);
  EXPECT_EQ(sent_.back().body, R"({"by":"ada","label":"fraud"})");
  EXPECT_THAT(err_, HasSubstr("warning: No label."));
}

TEST_F(CtlTest, ReviewReadsOrderAndSendsItsEtag) {
  EXPECT_EQ(run({"orders", "review", kId, "--approve", "--reason", "known", "--by", "ada"}),
            kCtlSuccess);
  EXPECT_EQ(out_, std::string(kId) + " is accepted\n");
  ASSERT_EQ(sent_.size(), 2u);
  EXPECT_EQ(sent_[1].path, std::string("/admin/v1/orders/") + kId + "/approve");
  EXPECT_EQ(sent_[1].if_match, "\"2\"");
  EXPECT_EQ(sent_[1].token, "Bearer " + std::string(64, 'a'));
  EXPECT_EQ(sent_[1].body, R"({"by":"ada","reason":"known"})");
  EXPECT_EQ(run({"orders", "review", kId, "--decline"}), kCtlSuccess);
  EXPECT_THAT(sent_.back().path, HasSubstr("/decline"));
}

TEST_F(CtlTest, ListDefaultsToOrdersAwaitingAnOperator) {
  EXPECT_EQ(run({"orders", "list"}), kCtlSuccess);
  ASSERT_EQ(sent_.size(), 2u);
  EXPECT_EQ(sent_[0].query, "limit=50;state=needs_attention;");
  EXPECT_EQ(sent_[1].query, "limit=50;state=in_review;");
  EXPECT_EQ(out_, "no orders need attention or review; use 'orders list all' to list all orders\n");
  EXPECT_EQ(run({"orders", "list", "all", "-n", "7", "--cursor", kId, "--json"}), kCtlSuccess);
  EXPECT_EQ(sent_.back().query, std::string("limit=7;cursor=") + kId + ";");
  EXPECT_EQ(out_, "{\"items\":[],\"next\":null}\n");
}

TEST_F(CtlTest, FindSendsQueryAndReportsNoMatch) {
  EXPECT_EQ(run({"orders", "find", "Ada Reader", "-n", "5"}), kCtlNoSuchOrder);
  EXPECT_EQ(sent_.back().query, "limit=5;q=Ada Reader;");
  EXPECT_EQ(out_, "no orders found\n");
}

TEST_F(CtlTest, ProblemResponsePrintsHintAndSetsExitCode) {
  post_ = problem(409, "not_in_review", "");
  EXPECT_EQ(run({"orders", "review", kId, "--approve"}), kCtlRejected);
  EXPECT_THAT(err_, HasSubstr("not_in_review"));
  EXPECT_THAT(err_, HasSubstr("orders show"));
  EXPECT_THAT(out_, IsEmpty());
  post_ = problem(409, "action_refused", "It is paid.");
  EXPECT_EQ(run({"orders", "abort", kId, "--reason", "x"}), kCtlRejected);
  EXPECT_THAT(err_, HasSubstr("It is paid."));
  post_ = problem(503, "no_leader", "");
  EXPECT_EQ(run({"orders", "retry", kId}), kCtlUnreachable);
  get_ = problem(404, "no_such_order", "");
  EXPECT_EQ(run({"orders", "show", kId}), kCtlNoSuchOrder);
  EXPECT_EQ(run({"orders", "review", kId, "--approve"}), kCtlNoSuchOrder);
  get_ = problem(403, "token_wrong", "");
  EXPECT_EQ(run({"orders", "list"}), kCtlRejected);
  EXPECT_THAT(err_, HasSubstr("--token-file"));
}

TEST_F(CtlTest, UsageErrorSendsNoRequest) {
  EXPECT_EQ(run({"orders"}), kCtlUsage);
  EXPECT_EQ(run({"orders", "review", kId}), kCtlUsage);
  EXPECT_EQ(run({"orders", "review", kId, "--approve", "--decline"}), kCtlUsage);
  EXPECT_EQ(run({"orders", "abort", kId}), kCtlUsage) << "an abort needs a reason";
  EXPECT_EQ(run({"orders", "list", "-n", "0"}), kCtlUsage);
  EXPECT_EQ(run({"orders", "show", kId, "--url", "ftp://x"}, false), kCtlUsage);
  EXPECT_EQ(run({"orders", "show", kId, "--url", "http://127.0.0.1:1"}, false), kCtlUsage)
      << "--url requires --token-file";
  EXPECT_THAT(sent_, IsEmpty());
  EXPECT_EQ(run({"orders", "review", "--help"}, false), kCtlSuccess);
  EXPECT_THAT(out_, HasSubstr("four days"));
}

TEST_F(CtlTest, UnreachableServerExitsWithUnreachableCode) {
  server_.reset();
  EXPECT_EQ(run({"orders", "show", kId}), kCtlUnreachable);
  EXPECT_THAT(err_, HasSubstr("is not responding"));
  EXPECT_EQ(run({"orders", "list", "--state", "/nonexistent"}, false), kCtlUnreachable);
  EXPECT_THAT(err_, HasSubstr("no platform is running"));
}

TEST_F(CtlTest, BreakersExplainsOpenBreakersAndSendsOverride) {
  get_.body = R"({"items":[
      {"target":"fraud","traffic_class":"checkout","address":"a:1","state":"open","changes":[
         {"state":"open","calls":20,"failures":12,"slow":0,"last_error":"gone\u001b[2J"}]},
      {"target":"inventory","traffic_class":"execution","state":"forced_open","by_operator":false},
      {"target":"payment","traffic_class":"execution","state":"forced_open","by_operator":true,
       "override":{"mode":"forced_open","by":"ada","reason":"new keys"}}]})";
  EXPECT_EQ(run({"breakers"}), kCtlSuccess);
  EXPECT_THAT(out_, HasSubstr("fraud/checkout at a:1: 12 of 20 calls failed"));
  EXPECT_EQ(out_.find('\x1b'), std::string::npos);
  EXPECT_THAT(out_, HasSubstr("inventory/execution: set by `mode` in the failure policy file"));
  EXPECT_THAT(out_, HasSubstr("payment/execution: overridden by ada (new keys); persists"));
  EXPECT_THAT(out_, HasSubstr("breakers release payment/execution"));

  sent_.clear();
  EXPECT_EQ(run({"breakers", "open", "payment/execution"}), kCtlUsage) << "without a reason";
  EXPECT_EQ(run({"breakers", "release", "payment"}), kCtlUsage);
  EXPECT_THAT(sent_, IsEmpty());
  EXPECT_EQ(run({"breakers", "open", "payment/execution", "--reason", "new keys", "--by", "ada"}),
            kCtlSuccess);
  EXPECT_EQ(sent_.at(0).path, "/admin/v1/breakers/payment/execution/forced_open");
  EXPECT_EQ(sent_.at(0).body, R"({"by":"ada","reason":"new keys"})");
  EXPECT_THAT(out_, ::testing::Not(HasSubstr("fraud")));
}

TEST_F(CtlTest, StoredButInactiveOverrideExitsWithUnreachableCode) {
  get_.body = R"({"items":[]})";
  post_.status = 202;
  EXPECT_EQ(run({"breakers", "open", "payment/execution", "--reason", "new keys"}),
            kCtlUnreachable);
  EXPECT_THAT(err_, HasSubstr("override stored but not yet active"));
}

TEST_F(CtlTest, ReleaseFailsWhenPolicyFileSetsMode) {
  get_.body = R"({"items":[]})";
  post_.body =
      R"({"policy":{"calls":{"payment":{"execution":{"breaker":{"mode":"forced_open"}}}}}})";
  EXPECT_EQ(run({"breakers", "release", "payment/execution"}), kCtlRejected);
  EXPECT_THAT(err_, HasSubstr("is still forced_open"));
}

TEST_F(CtlTest, AbortOfExecutingOrderIsReportedAsPending) {
  post_.body = R"({"id":"ord_1","status":"executing"})";
  EXPECT_EQ(run({"orders", "abort", kId, "--reason", "a wrong address"}), kCtlSuccess);
  EXPECT_THAT(out_, HasSubstr("abort recorded"));
}

}  // namespace
}  // namespace bookstore::cli

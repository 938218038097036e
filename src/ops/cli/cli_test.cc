// Runs bookstore against a fake admin API and checks its requests, output and exit codes.

#include "cli/cli.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>
#include <unistd.h>

#include <filesystem>
#include <fstream>
#include <map>
#include <set>

#include "absl/strings/str_cat.h"
#include "absl/strings/str_split.h"
#include "cli/commands.h"
#include "http/problem.h"
#include "http/server.h"
#include "tests/harness/assert_ok.h"

namespace bookstore::cli {
namespace {

using ::testing::HasSubstr;
using ::testing::IsEmpty;

constexpr char kId[] = "ord_01J0000000000000000000000A";

class CliTest : public ::testing::Test {
 protected:
  struct SentRequest {
    std::string path, query, token, if_match, body;
  };

  CliTest()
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
    serve("GET", "/admin/v1/suggestions/exclusions");
    for (const char* path : {"cluster", "audit-log", "fraud/models", "catalogue/export"})
      serve("GET", std::string("/shop/admin/v1/") + path);
    for (const char* path : {"catalogue/import", "fraud/models/{version}/promote"})
      serve("POST", std::string("/shop/admin/v1/") + path);
    serve("POST", "/admin/v1/breakers/{target}/{traffic_class}/{mode}");
    server_ = std::make_unique<http::Server>(http::Server::Config{.listen = "127.0.0.1:0"}, router_,
                                             clock_, random_);
    const auto port = server_->start();
    EXPECT_OK(port);
    url_ = "http://127.0.0.1:" + std::to_string(port.value_or(0));
  }
  ~CliTest() override {
    server_.reset();
    std::filesystem::remove(token_file_);
  }

  void serve(const std::string& method, const std::string& path) {
    router_.add(method, path, [this](const std::shared_ptr<http::Exchange>& exchange) {
      const http::Request& request = exchange->request();
      std::string query;
      for (const auto& [name, value] : request.query) query += absl::StrCat(name, "=", value, ";");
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
    arguments.insert(arguments.begin(), "bookstore");
    if (add_target)
      arguments.insert(arguments.end(),
                       {"--url", url_.c_str(), "--token-file", token_file_.c_str()});
    testing::internal::CaptureStdout();
    testing::internal::CaptureStderr();
    const int exit_code = cli::run(static_cast<int>(arguments.size()), arguments.data());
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

TEST_F(CliTest, EraseWithoutConfirmationSendsOnlyADryRun) {
  post_.body = R"({"dry_run":true,"orders":{"count":1,"ids":["ord_1"]},)"
               R"("related_orders":{"count":0,"ids":[]}})";
  EXPECT_EQ(run({"customers", "erase", "ada@example.org"}), kExitFailure);
  EXPECT_THAT(err_, HasSubstr("--yes"));
  EXPECT_EQ(run({"customers", "erase", "ada@example.org", "--dry-run", "--yes"}), kExitSuccess);
  EXPECT_THAT(out_, HasSubstr("ord_1"));
  for (const SentRequest& request : sent_)
    EXPECT_EQ(request.body, R"({"email":"ada@example.org","dry_run":true})");
  EXPECT_EQ(run({"customers", "erase", "ada@example.org", "--yes"}), kExitSuccess);
  EXPECT_EQ(sent_.back().body, R"({"email":"ada@example.org","dry_run":false})");
}

TEST_F(CliTest, ExportOfUnknownAddressReturnsNoSuchOrder) {
  post_.body = R"({"items":[],"next_cursor":null})";
  EXPECT_EQ(run({"customers", "export", "ada@example.org"}), kExitNoSuchOrder);
}

TEST_F(CliTest, RemotePlainHttpIsRefusedUnlessAllowed) {
  // Linux routes 0.0.0.0 to this host, but it is not a loopback address.
  url_ = "http://0.0.0.0" + url_.substr(url_.rfind(':'));
  EXPECT_EQ(run({"orders", "show", kId}), kExitUsage);
  EXPECT_THAT(err_, HasSubstr("--allow-plain-http"));
  EXPECT_THAT(sent_, IsEmpty());
  EXPECT_EQ(run({"orders", "show", kId, "--allow-plain-http"}), kExitSuccess);
}

TEST_F(CliTest, ShowPrintsContributionsAndLabelOrWhyTheyAreMissing) {
  get_.body = R"({"status":"completed","operator":{"fraud":{"score":0.62}}})";
  fraud_.body = R"({"assessment":{"active":{"scorer":"model","version":"m1","score":0.62,)"
                R"("verdict":"review","contributions":[{"code":"amount","weight":1.2},)"
                R"({"code":"night","weight":0.3}]},"shadow":null},"label":{"label":"fraud",)"
                R"("source":"refund","known_at":"2026-03-14T00:00:00.000Z"}})";
  EXPECT_EQ(run({"orders", "show", kId}), kExitSuccess);
  EXPECT_THAT(out_, HasSubstr("model m1: 0.62, review; amount 1.20, night 0.30\n"));
  EXPECT_THAT(out_, HasSubstr("fraud (refund), known since 2026-03-14T00:00:00Z\n"));

  fraud_ = problem(503, "fraud_service_unavailable", "");
  EXPECT_EQ(run({"orders", "show", kId}), kExitSuccess);
  EXPECT_THAT(out_, HasSubstr("fraud_service_unavailable"));
}

TEST_F(CliTest, DeclineAsFraudSendsLabelAndPrintsWarning) {
  EXPECT_EQ(run({"orders", "review", kId, "--approve", "--fraud"}), kExitUsage);
  post_.body = R"({"status":"rejected","warning":"No label."})";
  EXPECT_EQ(run({"orders", "review", kId, "--decline", "--fraud"}), kExitSuccess);
  EXPECT_EQ(sent_.back().body, R"({"label":"fraud"})");
  EXPECT_THAT(err_, HasSubstr("warning: No label."));
}

TEST_F(CliTest, ReviewReadsOrderAndSendsItsEtag) {
  EXPECT_EQ(run({"orders", "review", kId, "--approve", "--reason", "known"}), kExitSuccess);
  EXPECT_EQ(out_, std::string(kId) + " is accepted\n");
  ASSERT_EQ(sent_.size(), 2u);
  EXPECT_EQ(sent_[1].path, std::string("/admin/v1/orders/") + kId + "/approve");
  EXPECT_EQ(sent_[1].if_match, "\"2\"");
  EXPECT_EQ(sent_[1].token, "Bearer " + std::string(64, 'a'));
  EXPECT_EQ(sent_[1].body, R"({"reason":"known"})");
  EXPECT_EQ(run({"orders", "review", kId, "--decline"}), kExitSuccess);
  EXPECT_THAT(sent_.back().path, HasSubstr("/decline"));
}

TEST_F(CliTest, ListDefaultsToOrdersAwaitingAnOperator) {
  EXPECT_EQ(run({"orders", "list"}), kExitSuccess);
  ASSERT_EQ(sent_.size(), 2u);
  EXPECT_EQ(sent_[0].query, "limit=50;state=needs_attention;");
  EXPECT_EQ(sent_[1].query, "limit=50;state=in_review;");
  EXPECT_EQ(out_, "no orders need attention or review; use 'orders list all' to list all orders\n");
  EXPECT_EQ(run({"orders", "list", "all", "-n", "7", "--cursor", kId, "--json"}), kExitSuccess);
  EXPECT_EQ(sent_.back().query, std::string("limit=7;cursor=") + kId + ";");
  EXPECT_EQ(out_, "{\"items\":[],\"next_cursor\":null}\n");
}

TEST_F(CliTest, FindSendsQueryAndReportsNoMatch) {
  EXPECT_EQ(run({"orders", "find", "Ada Reader", "-n", "5"}), kExitNoSuchOrder);
  EXPECT_EQ(sent_.back().query, "limit=5;q=Ada Reader;");
  EXPECT_EQ(out_, "no orders found\n");
}

TEST_F(CliTest, ProblemResponsePrintsHintAndSetsExitCode) {
  post_ = problem(409, "not_in_review", "");
  EXPECT_EQ(run({"orders", "review", kId, "--approve"}), kExitFailure);
  EXPECT_THAT(err_, HasSubstr("not_in_review"));
  EXPECT_THAT(err_, HasSubstr("orders show"));
  EXPECT_THAT(out_, IsEmpty());
  post_ = problem(409, "action_refused", "It is paid.");
  EXPECT_EQ(run({"orders", "abort", kId, "--reason", "x"}), kExitFailure);
  EXPECT_THAT(err_, HasSubstr("It is paid."));
  post_ = problem(503, "no_leader", "");
  EXPECT_EQ(run({"orders", "retry", kId}), kExitUnavailable);
  get_ = problem(404, "no_such_order", "");
  EXPECT_EQ(run({"orders", "show", kId}), kExitNoSuchOrder);
  EXPECT_EQ(run({"orders", "review", kId, "--approve"}), kExitNoSuchOrder);
  get_ = problem(403, "token_wrong", "");
  EXPECT_EQ(run({"orders", "list"}), kExitFailure);
  EXPECT_THAT(err_, HasSubstr("--token-file"));
}

TEST_F(CliTest, UsageErrorSendsNoRequest) {
  EXPECT_EQ(run({"orders"}), kExitUsage);
  EXPECT_EQ(run({"orders", "review", kId}), kExitUsage);
  EXPECT_EQ(run({"orders", "review", kId, "--approve", "--decline"}), kExitUsage);
  EXPECT_EQ(run({"orders", "abort", kId}), kExitUsage) << "an abort needs a reason";
  EXPECT_EQ(run({"orders", "list", "-n", "0"}), kExitUsage);
  EXPECT_EQ(run({"orders", "show", kId, "--url", "ftp://x"}, false), kExitUsage);
  EXPECT_EQ(run({"orders", "show", kId, "--url", "http://127.0.0.1:1"}, false), kExitUsage)
      << "--url requires --token-file";
  EXPECT_THAT(sent_, IsEmpty());
  EXPECT_EQ(run({"orders", "review", "--help"}, false), kExitSuccess);
  EXPECT_THAT(out_, HasSubstr("four days"));
}

TEST_F(CliTest, UnreachableServerExitsWithUnreachableCode) {
  server_.reset();
  EXPECT_EQ(run({"orders", "show", kId}), kExitUnavailable);
  EXPECT_THAT(err_, HasSubstr("is not responding"));
  EXPECT_EQ(run({"orders", "list", "--state", "/nonexistent"}, false), kExitUnavailable);
  EXPECT_THAT(err_, HasSubstr("no platform is running"));
}

TEST_F(CliTest, BreakersExplainsOpenBreakersAndSendsOverride) {
  get_.body = R"({"items":[
      {"target":"fraud","traffic_class":"checkout","address":"a:1","state":"open","changes":[
         {"state":"open","calls":20,"failures":12,"slow":0,"last_error":"gone\u001b[2J"}]},
      {"target":"inventory","traffic_class":"execution","state":"forced_open","by_operator":false},
      {"target":"payment","traffic_class":"execution","state":"forced_open","by_operator":true,
       "override":{"mode":"forced_open","by":"ada","reason":"new keys"}}]})";
  EXPECT_EQ(run({"breakers"}), kExitSuccess);
  EXPECT_THAT(out_, HasSubstr("fraud/checkout at a:1: 12 of 20 calls failed"));
  EXPECT_EQ(out_.find('\x1b'), std::string::npos);
  EXPECT_THAT(out_, HasSubstr("inventory/execution: set by `mode` in the failure policy file"));
  EXPECT_THAT(out_, HasSubstr("payment/execution: overridden by ada (new keys); persists"));
  EXPECT_THAT(out_, HasSubstr("breakers release payment/execution"));

  sent_.clear();
  EXPECT_EQ(run({"breakers", "open", "payment/execution"}), kExitUsage) << "without a reason";
  EXPECT_EQ(run({"breakers", "release", "payment"}), kExitUsage);
  EXPECT_THAT(sent_, IsEmpty());
  EXPECT_EQ(run({"breakers", "open", "payment/execution", "--reason", "new keys"}), kExitSuccess);
  EXPECT_EQ(sent_.at(0).path, "/admin/v1/breakers/payment/execution/forced_open");
  EXPECT_EQ(sent_.at(0).body, R"({"reason":"new keys"})");
  EXPECT_THAT(out_, ::testing::Not(HasSubstr("fraud")));
}

TEST_F(CliTest, StoredButInactiveOverrideExitsWithUnreachableCode) {
  get_.body = R"({"items":[]})";
  post_.status = 202;
  EXPECT_EQ(run({"breakers", "open", "payment/execution", "--reason", "new keys"}),
            kExitUnavailable);
  EXPECT_THAT(err_, HasSubstr("override stored but not yet active"));
}

TEST_F(CliTest, ReleaseFailsWhenPolicyFileSetsMode) {
  get_.body = R"({"items":[]})";
  post_.body =
      R"({"policy":{"calls":{"payment":{"execution":{"breaker":{"mode":"forced_open"}}}}}})";
  EXPECT_EQ(run({"breakers", "release", "payment/execution"}), kExitFailure);
  EXPECT_THAT(err_, HasSubstr("is still forced_open"));
}

TEST_F(CliTest, AbortOfExecutingOrderIsReportedAsPending) {
  post_.body = R"({"id":"ord_1","status":"executing"})";
  EXPECT_EQ(run({"orders", "abort", kId, "--reason", "a wrong address"}), kExitSuccess);
  EXPECT_THAT(out_, HasSubstr("abort recorded"));
}

TEST_F(CliTest, ClusterStatusAndWhyReadTheAdminApiAtASubPath) {
  url_ += "/shop/";
  get_.body = R"({"leader":2,"term":7,"issues":[],"members":[{"id":2,"role":"leader"}],
      "orders":{"waiting":3,"executing":1,"needs_attention":0}})";
  EXPECT_EQ(run({"cluster", "status"}), kExitSuccess);
  EXPECT_THAT(out_, HasSubstr("orders: 3 waiting, 1 executing, 0 need attention"));
  EXPECT_EQ(run({"cluster", "why"}), kExitIncomplete);
  get_.body = R"({"leader":null,"issues":["no leader"]})";
  EXPECT_EQ(run({"cluster"}), kExitUnavailable);
}

TEST_F(CliTest, ImportRefusesAFileThatIsDatedInTheFuture) {
  std::filesystem::last_write_time(
      token_file_, std::filesystem::last_write_time(token_file_) + std::chrono::hours(1));
  EXPECT_EQ(run({"import", token_file_.c_str()}), kExitUsage);
  EXPECT_TRUE(sent_.empty());
}

TEST_F(CliTest, ImportWithUrlUploadsTheFileAndReportsRejectedLines) {
  url_ += "/shop";
  post_.body = R"({"inserted":2,"changed":0,"unchanged":0,"refused":1,
      "problems":[{"line":3,"reason":"no price"}]})";
  EXPECT_EQ(run({"import", token_file_.c_str(), "--check", "--map", "A&B=price", "--counted-at",
                 "1970-01-01 00:01Z"}),
            kExitFailure);
  ASSERT_EQ(sent_.size(), 1u);
  EXPECT_EQ(sent_[0].query, "dry_run=true;recount=false;counted_at_ms=60000;file_name=" +
                                std::filesystem::path(token_file_).filename().string() +
                                ";map=A&B=price;");
  EXPECT_EQ(sent_[0].body, std::string(64, 'a') + "\n");
  EXPECT_THAT(out_, HasSubstr(":3: no price\n2 new, 0 changed, 0 unchanged, 1 rejected"));
  EXPECT_EQ(run({"import", token_file_.c_str(), "--only"}), kExitUsage);
}

TEST_F(CliTest, ExportAndAuditLogWithUrlReadTheAdminApi) {
  url_ += "/shop";
  get_.body = "id,title\n";
  EXPECT_EQ(run({"export"}), kExitSuccess);
  EXPECT_EQ(out_, get_.body);
  get_.body = R"({"items":[{"damage":"column at"}],"next_cursor":"17"})";
  EXPECT_EQ(run({"audit-log"}), kExitSuccess);
  EXPECT_THAT(out_, HasSubstr("damaged: column at\nFor older entries, add --cursor 17"));
  EXPECT_EQ(run({"audit-log", "--since", "1h"}), kExitUsage) << "the route has no filters";
}

TEST_F(CliTest, PromoteWithoutVersionSelectsTheShadowModel) {
  url_ += "/shop";
  get_.body = R"({"items":[{"version":"m1","state":"active"},{"version":"m2","state":"shadow",
      "trained_on":{"orders":90,"frauds":30,"until":"2026-03-14T10:00:00.000Z"}}]})";
  EXPECT_EQ(run({"fraud", "models"}), kExitSuccess);
  EXPECT_THAT(out_, HasSubstr("90 orders, 30 frauds, until 2026-03-14\nThe active model is m1."));
  post_.body = R"({"version":"m2","comparison":"m2 beats m1"})";
  EXPECT_EQ(run({"fraud", "promote"}), kExitSuccess);
  EXPECT_EQ(sent_.back().path, "/shop/admin/v1/fraud/models/m2/promote");
  EXPECT_THAT(out_, HasSubstr("m2 beats m1.\nm2 is active."));
}

TEST_F(CliTest, CommandForARemoteShopNeverFallsBackToTheLocalOne) {
  EXPECT_EQ(run({"fraud", "promote", "--force"}), kExitUsage);
  EXPECT_EQ(run({"fraud", "promote", "--database", "dbname=other"}, false), kExitUsage);
  EXPECT_EQ(run({"cluster", "--url", url_.c_str(), "remove", "2"}, false), kExitUsage);
}

TEST_F(CliTest, ResponseOfAnotherShapeIsUnavailable) {
  for (const char* body : {R"({"items":1,"orders":[]})", "{}"}) {
    get_.body = post_.body = body;
    EXPECT_EQ(run({"orders", "list"}), kExitUnavailable);
    EXPECT_THAT(err_, HasSubstr("unexpected response"));
    EXPECT_EQ(run({"suggestions", "excluded"}), kExitUnavailable);
    EXPECT_EQ(run({"customers", "erase", "ada@example.org"}), kExitUnavailable);
    EXPECT_EQ(run({"breakers"}), kExitUnavailable);
  }
  EXPECT_EQ(run({"breakers", "open", "fraud/checkout", "--reason", "x"}), kExitUnavailable);
  EXPECT_EQ(run({"orders", "retry", kId}), kExitUnavailable);
}

TEST_F(CliTest, ImportRejectsAnUnknownPrecision) {
  EXPECT_EQ(run({"import", token_file_.c_str(), "--check", "--precision", "fp7"}), kExitUsage);
}

// Walks the parser, so that a new command is checked without a change here.
class EveryCommandTest : public CliTest {
 protected:
  EveryCommandTest() {
    add_commands(line_);
    collect(line_.root(), "");
  }

  void collect(CLI::App& parent, const std::string& prefix) {
    for (CLI::App* const command : parent.get_subcommands(nullptr)) {
      commands_[prefix + command->get_name()] = command;
      collect(*command, prefix + command->get_name() + " ");
    }
  }

  bool accepts(const std::string& name, const std::string& option) const {
    return commands_.at(name)->get_option_no_throw(option) != nullptr;
  }

  // Runs the command with a valid value for each required argument, and with `options`.
  int run_with(const std::string& name, const std::string& options) {
    const std::map<std::string, std::string> samples = {{"address", "127.0.0.1:1"},
                                                        {"breaker", "fraud/checkout"},
                                                        {"file", token_file_},
                                                        {"label", "fraud"},
                                                        {"subject", "card"},
                                                        {"--scopes", "read"},
                                                        {"--source", "refund"},
                                                        {"--model", "/"},
                                                        {"--backup-repository", "/backup"}};
    std::string text = name;
    for (const CLI::Option* const option : commands_.at(name)->get_options()) {
      const std::string key = option->get_name();
      if (!option->get_required() || options.starts_with(key)) continue;
      if (option->nonpositional()) text += " " + key;
      text += " " + (samples.contains(key) ? samples.at(key) : "1");
    }
    if (name == "orders review") text += " --approve";
    if (name == "logs") text += std::string(" --why ") + kId;
    const std::vector<std::string> words = absl::StrSplit(text + " " + options, ' ');
    std::vector<const char*> argv;
    argv.reserve(words.size());
    for (const std::string& word : words) argv.push_back(word.c_str());
    return run(argv, false);
  }

  CommandLine line_;
  std::map<std::string, CLI::App*> commands_;  // by full name, such as "orders list"
};

TEST_F(EveryCommandTest, HelpListsExitCodesAndUnknownOptionIsAUsageError) {
  ASSERT_GT(commands_.size(), 80u);
  for (const auto& [name, command] : commands_) {
    SCOPED_TRACE(name);
    EXPECT_EQ(command->get_group().empty(), name == "idle");
    EXPECT_EQ(command->get_description().empty(), name == "idle");
    EXPECT_EQ(run_with(name, "--help"), kExitSuccess);
    EXPECT_THAT(out_, HasSubstr(kExitCodeHelp));
    EXPECT_EQ(run_with(name, "--no-such-option"), kExitUsage);
  }
}

TEST_F(EveryCommandTest, SharedOptionsAndDurationsAreUniform) {
  for (const auto& [name, command] : commands_) {
    SCOPED_TRACE(name);
    if (name == "up") continue;  // Its options are those of the services.
    EXPECT_TRUE(!accepts(name, "--state") || accepts(name, "--json") || name == "export");
    for (const char* shared : {"--state", "--url", "--json", "--database", "--members"})
      EXPECT_TRUE(!accepts(name, shared) ||
                  command->get_option(shared)->get_group() == "Shared options")
          << shared;
    for (const char* duration : {"--wait", "--delay", "--label-delay", "--since"}) {
      if (!accepts(name, duration) || command->get_option(duration)->get_expected() == 0) continue;
      // The parser validates the values first. The unknown option keeps the command from running.
      for (const std::string value : {"5x", "5m"}) {
        EXPECT_EQ(run_with(name, duration + (" " + value) + " --no-such-option"), kExitUsage);
        EXPECT_EQ(err_.find(duration) != std::string::npos, value == "5x") << err_;
      }
    }
  }
}

TEST_F(EveryCommandTest, StoppedShopIsUnavailable) {
  const std::set<std::string> work_while_stopped = {
      "up", "down", "backup", "restore", "export", "keys list", "keys rotate", "keys retire"};
  for (const auto& [name, command] : commands_) {
    if (!accepts(name, "--state") || work_while_stopped.contains(name)) continue;
    EXPECT_EQ(run_with(name, "--state /nonexistent"), kExitUnavailable) << name;
    EXPECT_THAT(err_, HasSubstr("no platform is running")) << name;
  }
}

// Uses only commands that change nothing, because a failure would reach the developer's own shop.
TEST_F(EveryCommandTest, VariableOfAnotherShopPreventsTheLocalDefault) {
  const std::map<std::string, std::vector<std::string>> refused = {
      {"BOOKSTORE_URL", {"tokens list", "audit", "cluster settings"}},
      {"BOOKSTORE_DATABASE", {"orders list", "cluster status", "cluster settings"}},
      {"BOOKSTORE_MEMBERS", {"orders list", "audit", "audit-log"}}};
  for (const auto& [variable, names] : refused) {
    setenv(variable.c_str(), "127.0.0.1:1", 1);
    for (const std::string& name : names) {
      EXPECT_EQ(run_with(name, "--json"), kExitUsage) << name;
      EXPECT_THAT(err_, HasSubstr(variable)) << name;
      EXPECT_EQ(run_with(name, "--state /nonexistent"), kExitUnavailable) << name;
    }
    EXPECT_EQ(run_with("tokens list", "--database host=/nonexistent"), kExitUnavailable);
    unsetenv(variable.c_str());
  }
}

TEST_F(EveryCommandTest, UnreachableUrlIsUnavailable) {
  for (const auto& [name, command] : commands_) {
    if (!accepts(name, "--url")) continue;
    const std::string options = "--url https://[::1]:1/shop --token-file " + token_file_.string() +
                                (name == "demo" ? " --payments" : "");
    EXPECT_EQ(run_with(name, options), kExitUnavailable) << name << ": " << err_;
  }
}

}  // namespace
}  // namespace bookstore::cli

// Runs `fraud backtest` and `fraud train` on small files of events.
#include <gmock/gmock.h>
#include <gtest/gtest.h>
#include <unistd.h>

#include <filesystem>
#include <fstream>

#include "absl/strings/str_cat.h"
#include "cli/cli.h"
#include "json/json.h"

namespace bookstore::cli {
namespace {

class FraudCommandTest : public ::testing::Test {
 protected:
  // Each of 30 days from 1970-01-01 has 20 orders with new cards. The four largest are frauds.
  FraudCommandTest() {
    std::filesystem::create_directories(folder_);
    std::string events = "time,card,amount,fraud\n";
    for (int i = 0; i < 600; ++i) {
      const bool fraud = i % 5 == 0;
      absl::StrAppend(&events, i * 4'320, ",", i, ",", (fraud ? 200 : 10) + i % 20, ",",
                      fraud ? 1 : 0, "\n");
    }
    events_ = write("events.csv", events);
  }
  ~FraudCommandTest() override { std::filesystem::remove_all(folder_); }

  std::string write(const std::string& name, const std::string& text) {
    std::ofstream(folder_ / name) << text;
    return folder_ / name;
  }

  int fraud(const std::vector<std::string>& arguments) {
    std::vector<const char*> argv = {"bookstore", "fraud"};
    for (const std::string& argument : arguments) argv.push_back(argument.c_str());
    argv.insert(argv.end(), {"--events", events_.c_str(), "--json"});
    ::testing::internal::CaptureStdout();
    ::testing::internal::CaptureStderr();
    const int exit_code = cli::run(static_cast<int>(argv.size()), argv.data());
    error_ = ::testing::internal::GetCapturedStderr();
    output_ = json::parse(::testing::internal::GetCapturedStdout()).value_or(json::Value());
    return exit_code;
  }

  std::string at(const char* pointer) const { return json::write(output_.at_pointer(pointer)); }

  const std::filesystem::path folder_ =
      std::filesystem::temp_directory_path() / absl::StrCat("fraud-command-test-", getpid());
  std::string events_, error_;
  json::Value output_;
};

TEST_F(FraudCommandTest, BacktestOfRulesReportsChangedVerdictsAndHits) {
  const std::string rules = write("rules.json", R"({"version": "new", "review_from": 0.5,
      "reject_from": 0.8, "rules": [{"code": "large", "when": {"amount": 29}, "weight": 0.6}]})");
  ASSERT_EQ(fraud({"backtest", rules, "--from", "1970-01-11", "--days", "2"}), 0) << error_;
  EXPECT_EQ(at("/last_day"), R"("1970-01-12")");
  EXPECT_EQ(at("/current/held"), "0");
  EXPECT_EQ(at("/changes"),
            R"([{"from":"approve","to":"review","orders":10,"frauds":8,"good":2}])");
  EXPECT_EQ(output_.at_pointer("/candidate/reviews_per_day").to_number<double>(), 5);
  EXPECT_EQ(at("/rules/0/orders"), "10");
}

TEST_F(FraudCommandTest, BacktestTrainsOnlyOnOrdersBeforeTheLabelDelay) {
  ASSERT_EQ(fraud({"backtest", "--days", "5", "--train-days", "10", "--label-delay", "3"}), 0)
      << error_;
  EXPECT_THAT(at("/notes"),
              ::testing::HasSubstr("200 orders with 40 frauds, 1970-01-13 to 1970-01-22"));
  EXPECT_EQ(at("/orders"), "100");
  EXPECT_EQ(at("/candidate/frauds_caught"), "20");
}

TEST_F(FraudCommandTest, RollingBacktestCoversEveryWholePeriodLikeSingleRuns) {
  ASSERT_EQ(fraud({"backtest", "--days", "5", "--train-days", "10"}), 0) << error_;
  const json::Object last = output_.at("candidate").as_object();
  ASSERT_EQ(fraud({"backtest", "--days", "5", "--train-days", "10", "--every", "4"}), 0) << error_;
  ASSERT_EQ(output_.at("periods").as_array().size(), 3u);
  EXPECT_EQ(at("/periods/0/first_day"), R"("1970-01-18")");
  EXPECT_EQ(at("/periods/2/first_day"), R"("1970-01-26")");
  EXPECT_EQ(at("/periods/2/baseline"), R"("plain logistic regression")");
  for (const auto& [key, value] : last) EXPECT_EQ(output_.at("periods").at(2).at(key), value);
  EXPECT_EQ(output_.at_pointer("/range/mean/frauds_caught").to_number<double>(), 20);
}

TEST_F(FraudCommandTest, RollingBacktestNamesThePeriodsThatItSkips) {
  ASSERT_EQ(fraud({"backtest", "--from", "1970-01-10", "--days", "5", "--train-days", "10",
                   "--every", "10"}),
            0)
      << error_;
  EXPECT_EQ(output_.at("periods").as_array().size(), 1u);
  EXPECT_THAT(at("/notes"), ::testing::HasSubstr("Skipped 1970-01-10: cannot train"));
}

TEST_F(FraudCommandTest, BacktestOfAModelFileOmitsItsTrainingPeriod) {
  const std::string model = folder_ / "model.json";
  ASSERT_EQ(fraud({"train", "--from", "1970-01-01", "--days", "20", "-o", model}), 0) << error_;
  ASSERT_EQ(fraud({"backtest", model}), 0) << error_;
  EXPECT_EQ(at("/first_day"), R"("1970-01-21")");
  ASSERT_EQ(fraud({"backtest", model, "--days", "30"}), 0) << error_;
  EXPECT_THAT(at("/notes"), ::testing::HasSubstr("was trained on some of these orders"));
}

TEST_F(FraudCommandTest, TrainWithTooFewFraudsWritesNoFile) {
  EXPECT_EQ(fraud({"train", "--days", "7", "-o", folder_ / "model.json"}), 1);
  EXPECT_THAT(error_, ::testing::HasSubstr("at least 30 frauds"));
  EXPECT_FALSE(std::filesystem::exists(folder_ / "model.json"));
}

TEST_F(FraudCommandTest, BacktestRejectsUnusableOptionsWithAMessage) {
  const std::pair<std::vector<std::string>, std::string> cases[] = {
      {{"backtest", "--from", "1971-01-01"}, "the file covers 1970-01-01 to 1970-01-30"},
      {{"backtest", "--from", "1970-02-30"}, "expected a date"},
      {{"backtest", "--train-days", "7"}, "--from or --days"},
      {{"backtest", "--days", "30", "--train-days", "7"}, "cannot train"},
      {{"backtest", "--every", "7"}, "--days"},
      {{"backtest", "--every", "7", "--days", "31"}, "a whole test period"},
      {{"backtest", "--review-cost", "nan"}, "--review-cost"}};
  for (const auto& [arguments, message] : cases) {
    EXPECT_NE(fraud(arguments), 0) << message;
    EXPECT_THAT(error_, ::testing::HasSubstr(message));
  }
}

TEST_F(FraudCommandTest, TrainRefusesAVersionThatDenotesRules) {
  EXPECT_EQ(fraud({"train", "--name", "rules-9", "-o", folder_ / "model.json"}), 1);
  EXPECT_THAT(error_, ::testing::HasSubstr("must not start with"));
}

TEST_F(FraudCommandTest, PlotDoesNotMarkACandidateAsInUse) {
  const std::string plot = folder_ / "plot.svg";
  ASSERT_EQ(fraud({"backtest", "--days", "5", "--train-days", "10", "--plot", plot}), 0) << error_;
  std::string svg;
  std::getline(std::ifstream(plot), svg, '\0');
  EXPECT_THAT(svg, ::testing::HasSubstr("candidate"));
  EXPECT_THAT(svg, ::testing::Not(::testing::HasSubstr("in use")));
}

TEST_F(FraudCommandTest, BacktestPrintsANoteOnlyIfTheFileHasNoLabelColumn) {
  write("events.csv", "time,card,amount,is_fraud\n1,a,1,1\n");
  ASSERT_EQ(fraud({"backtest"}), 0) << error_;
  EXPECT_EQ(at("/frauds"), "1");
  EXPECT_THAT(error_, ::testing::Not(::testing::HasSubstr("no column")));
  write("events.csv", "time,card,amount,bad\n1,a,1,1\n");
  ASSERT_EQ(fraud({"backtest"}), 0) << error_;
  EXPECT_THAT(error_, ::testing::HasSubstr("no column named fraud"));
}

}  // namespace
}  // namespace bookstore::cli

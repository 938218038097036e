// Runs the scenarios in tests/scenarios/order_executor/*.txt. Each block has commands, a "----"
// line, and the expected output of the state machine and the coordinator.
// BOOKSTORE_REWRITE_SCENARIOS=1 replaces the expected output by the actual output; review the diff.
#include <gtest/gtest.h>

#include <cstdlib>
#include <filesystem>
#include <fstream>
#include <sstream>

#include "absl/strings/str_cat.h"
#include "absl/strings/str_join.h"
#include "absl/strings/str_split.h"
#include "base/status.h"
#include "order_executor/coordinator/two_phase_commit.h"
#include "order_executor/state_machine/admin_commands.h"

namespace bookstore::order_executor {
namespace {

constexpr base::WallMs kStart = 1'000'000;

std::string text(State state) {
  return std::string(orders::to_text(state));
}

std::string join(const std::vector<ids::OrderId>& ids) {
  return absl::StrJoin(ids, " ",
                       [](std::string* out, const ids::OrderId& id) { *out += id.value; });
}

const char* name(Participant participant) {
  return participant == Participant::kInventory ? "inventory" : "payment";
}
const char* name(Call call) {
  return call == Call::kPrepare ? "prepare" : call == Call::kCommit ? "commit" : "abort";
}

const char* name(Verdict verdict) {
  switch (verdict) {
    case Verdict::kApplied:
      return "applied";
    case Verdict::kDuplicate:
      return "duplicate";
    case Verdict::kExpired:
      return "expired";
    case Verdict::kQueueFull:
      return "queue_full";
    case Verdict::kNoEffect:
      return "no effect";
    case Verdict::kIllegal:
      return "illegal";
  }
  return "?";
}

ParticipantState state_of(const std::string& word) {
  static const std::map<std::string, ParticipantState> kStates = {
      {"prepared", ParticipantState::kPrepared},
      {"voted_no", ParticipantState::kVotedNo},
      {"committed", ParticipantState::kCommitted},
      {"aborted", ParticipantState::kAborted},
      {"pending", ParticipantState::kPending},
      {"protocol_violation", ParticipantState::kProtocolViolation},
      {"stale_fence", ParticipantState::kStaleFence}};
  return kStates.at(word);
}

// Drives one state machine and its coordinator. After each command, it commits proposals
// immediately until there are no more.
class ScenarioRunner {
 public:
  std::string run(const std::string& line) {
    out_.clear();
    const std::vector<std::string> words = absl::StrSplit(line, ' ', absl::SkipEmpty());
    const std::string& verb = words.at(0);
    if (verb == "submit") {
      commit(submit(words));
    } else if (verb == "cancel") {
      commit(Cancel{{words.at(1)}, "by the shopper"});
    } else if (verb == "resume") {
      commit(Resume{{words.at(1)}});
    } else if (verb == "fail") {
      commit(Fail{{words.at(1)}, "given_up"});
    } else if (verb == "abort") {
      commit(Decide{{words.at(1)}, Decision::kAbort, AbortScope::kBoth, "operator", ""});
    } else if (verb == "configure") {
      configure(words);
    } else if (verb == "advance") {
      now_ms_ += std::stoll(words.at(1));
    } else if (verb == "time") {
      commit(AdvanceTime{});
    } else if (verb == "respond") {
      deliver_results(words);
    } else if (verb == "unavailable") {
      coordinator_->on_unavailable(take_request(words), now_ms_);
    } else if (verb == "projected") {
      projected(words);
    } else if (verb == "new-leader") {
      coordinator_ = std::make_unique<TwoPhaseCommit>(config_);
      in_flight_.clear();
    } else if (verb == "retry" || verb == "give-up") {
      administer(verb == "retry" ? plan_retry(state_machine_, {words.at(1)})
                                 : plan_abort(state_machine_, {words.at(1)}));
    } else {
      ADD_FAILURE() << "unknown command: " << line;
    }
    run_until_idle();
    return out_;
  }

 private:
  Submit submit(const std::vector<std::string>& words) {
    Submit submit{
        {words.at(1)},   {{"book", 1}}, {"EUR", 100}, "token", ShippingClass::kStandard, "",
        kStart + 120'000};
    for (size_t i = 2; i < words.size(); ++i) {
      if (words[i] == "express") submit.shipping_class = ShippingClass::kExpress;
      if (words[i] == "economy") submit.shipping_class = ShippingClass::kEconomy;
      if (words[i] == "late") submit.accept_before_ms = kStart - 1;
      if (words[i] == "until") submit.accept_before_ms = kStart + std::stoll(words.at(i + 1));
    }
    return submit;
  }

  // Commits the command of an admin plan, or prints its rejection.
  void administer(const Plan& plan) {
    if (const auto* rejection = std::get_if<Rejection>(&plan)) {
      return print(absl::StrCat("rejected: ", rejection->code));
    }
    commit(std::get<Command>(plan));
  }

  // Handles `projected ID [until MS]`. MS is the row's latest accept_before, relative to kStart.
  void projected(const std::vector<std::string>& words) {
    base::WallMs accept_before_ms = kStart + 120'000;
    if (words.size() > 3) accept_before_ms = kStart + std::stoll(words[3]);
    coordinator_->on_projected({{{words.at(1)}, accept_before_ms}});
  }

  void configure(const std::vector<std::string>& words) {
    Configure configure = state_machine_.configuration();
    if (words.at(1) == "queue") configure.queue_capacity = std::stoull(words.at(2));
    if (words.at(1) == "executing") {
      configure.executing_capacity = static_cast<uint32_t>(std::stoul(words.at(2)));
    }
    commit(configure);
  }

  void deliver_results(const std::vector<std::string>& words) {
    const BatchRequest request = take_request(words);
    std::vector<ParticipantResult> results;
    for (size_t i = 3; i < words.size(); ++i) {
      const std::vector<std::string> parts = absl::StrSplit(words[i], absl::ByAnyChar("=:"));
      results.push_back({{parts.at(0)}, state_of(parts.at(1)), parts.size() > 2 ? parts[2] : ""});
    }
    coordinator_->on_results(state_machine_, request, results, now_ms_);
  }

  // Removes and returns the oldest request in flight with the given participant and method.
  BatchRequest take_request(const std::vector<std::string>& words) {
    for (auto request = in_flight_.begin(); request != in_flight_.end(); ++request) {
      if (words.at(1) != name(request->participant) || words.at(2) != name(request->call)) continue;
      BatchRequest taken = *request;
      in_flight_.erase(request);
      return taken;
    }
    ADD_FAILURE() << "no request in flight: " << words.at(1) << " " << words.at(2);
    return {};
  }

  void run_until_idle() {
    for (int round = 0; round < 100; ++round) {
      CoordinatorActions actions = coordinator_->step(state_machine_, now_ms_);
      for (const BatchRequest& request : actions.requests) {
        print(absl::StrCat("send ", name(request.participant), " ", name(request.call), " ",
                           join(request.ids)));
        in_flight_.push_back(request);
      }
      if (actions.proposals.empty()) {
        if (actions.wake_at_ms)
          print(absl::StrCat("wake in ", *actions.wake_at_ms - now_ms_, " ms"));
        if (coordinator_->fenced_off()) print("fenced off");
        return;
      }
      for (const Command& command : actions.proposals) commit(command);
    }
    ADD_FAILURE() << "the coordinator still proposes commands after 100 rounds";
  }

  void commit(const Command& command) {
    const ApplyResult applied = state_machine_.apply(++index_, {now_ms_, command});
    coordinator_->on_applied(command);
    print(absl::StrCat(index_, " ", describe(command),
                       applied.verdict == Verdict::kApplied ? "" : ": ",
                       applied.verdict == Verdict::kApplied ? "" : name(applied.verdict)));
    for (const Transition& transition : applied.transitions) {
      print(absl::StrCat(
          "  ", transition.id.value, " ", text(transition.from), " > ", text(transition.to),
          transition.reason.empty() ? "" : absl::StrCat(" (", transition.reason, ")")));
    }
  }

  static std::string describe(const Command& command) {
    std::string name = command_name(command);
    if (const auto* c = std::get_if<Begin>(&command)) return name + " " + join(c->ids);
    if (const auto* c = std::get_if<Retire>(&command)) {
      return name + absl::StrJoin(c->orders, "", [](std::string* out, const RetiredOrder& order) {
               absl::StrAppend(out, " ", order.id.value);
             });
    }
    if (const auto* c = std::get_if<Decide>(&command)) {
      return absl::StrCat(name, c->decision == Decision::kCommit ? " COMMIT " : " ABORT ",
                          c->id.value);
    }
    return name;
  }

  void print(const std::string& line) { absl::StrAppend(&out_, line, "\n"); }

  OrderStateMachine state_machine_;
  TwoPhaseCommit::Config config_;
  std::unique_ptr<TwoPhaseCommit> coordinator_ = std::make_unique<TwoPhaseCommit>(config_);
  std::vector<BatchRequest> in_flight_;
  uint64_t index_ = 0;
  int64_t now_ms_ = kStart;
  std::string out_;
};

// Returns the contents of `file` with the expected output replaced by the actual output.
std::string replay(const std::string& file) {
  std::ifstream in(file);
  std::string line;
  std::string out;
  std::string actual;
  ScenarioRunner runner;
  bool expecting = false;
  while (std::getline(in, line)) {
    if (line.empty()) {
      expecting = false;
    } else if (line == "----") {
      expecting = true;
      absl::StrAppend(&out, "----\n", std::exchange(actual, ""));
      continue;
    } else if (expecting) {
      continue;
    } else if (line[0] != '#') {
      actual += runner.run(line);
    }
    absl::StrAppend(&out, line, "\n");
  }
  return out;
}

class Scenario : public testing::TestWithParam<std::string> {};

TEST_P(Scenario, OutputMatchesFile) {
  const std::string actual = replay(GetParam());
  if (std::getenv("BOOKSTORE_REWRITE_SCENARIOS") != nullptr) {
    std::ofstream(GetParam()) << actual;
    return;
  }
  std::stringstream expected;
  expected << std::ifstream(GetParam()).rdbuf();
  EXPECT_EQ(actual, expected.str());
}

std::vector<std::string> files() {
  std::vector<std::string> files;
  const std::string folder = BOOKSTORE_SOURCE_DIR "/tests/scenarios/order_executor";
  for (const auto& item : std::filesystem::directory_iterator(folder)) {
    if (item.path().extension() == ".txt") files.push_back(item.path().string());
  }
  std::sort(files.begin(), files.end());
  return files;
}

std::string stem(const testing::TestParamInfo<std::string>& file) {
  return std::filesystem::path(file.param).stem().string();
}

INSTANTIATE_TEST_SUITE_P(OrderExecutor, Scenario, testing::ValuesIn(files()), stem);

}  // namespace
}  // namespace bookstore::order_executor

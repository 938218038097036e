#include "tests/scenarios/raft/scenario.h"

#include <map>
#include <sstream>

#include "absl/strings/str_cat.h"
#include "absl/strings/str_join.h"
#include "raft/describe.h"
#include "tests/scenarios/raft/cluster.h"

namespace bookstore::raft_scenarios {
namespace {

using Words = std::vector<std::string>;

Words words_of(const std::string& line) {
  std::istringstream in(line);
  Words words;
  for (std::string word; in >> word;) words.push_back(word);
  return words;
}

std::string join(const Words& words, size_t from) {
  return absl::StrJoin(words.begin() + static_cast<std::ptrdiff_t>(std::min(from, words.size())),
                       words.end(), " ");
}

class Interpreter {
 public:
  // Executes one command. Returns an error message, or an empty string on success.
  std::string run(const std::string& line) {
    words_ = words_of(line);
    using Handler = void (Interpreter::*)();
    static const std::map<std::string, Handler> kHandlers = {
        {"nodes", &Interpreter::nodes},       {"log", &Interpreter::log},
        {"add", &Interpreter::add},           {"campaign", &Interpreter::campaign},
        {"tick", &Interpreter::tick},         {"run", &Interpreter::run_cluster},
        {"ready", &Interpreter::ready},       {"deliver", &Interpreter::deliver},
        {"drop", &Interpreter::drop},         {"cut", &Interpreter::cut},
        {"isolate", &Interpreter::isolate},   {"heal", &Interpreter::heal},
        {"crash", &Interpreter::crash},       {"restart", &Interpreter::restart},
        {"propose", &Interpreter::propose},   {"change", &Interpreter::change},
        {"transfer", &Interpreter::transfer}, {"forget", &Interpreter::forget},
        {"read", &Interpreter::read},         {"compact", &Interpreter::compact},
        {"expect", &Interpreter::expect},     {"timeout", &Interpreter::timeout},
    };
    error_.clear();
    const auto handler = kHandlers.find(word(0));
    if (handler == kHandlers.end()) return absl::StrCat("unknown command '", word(0), "'");
    (this->*handler->second)();
    return error_;
  }

 private:
  std::string word(size_t i) const { return i < words_.size() ? words_[i] : ""; }
  uint64_t number(size_t i) {
    const std::string text = word(i);
    if (text.empty() || text.find_first_not_of("0123456789") != std::string::npos) {
      error_ = absl::StrCat("word ", i + 1, " must be a number, got '", text, "'");
      return 1;
    }
    return std::stoull(text);
  }
  raft::Node& node(size_t i) { return cluster_.node(number(i)); }
  const raft::Core& core(size_t i) { return node(i).core(); }
  void expect_equal(const std::string& what, const std::string& expected,
                    const std::string& actual) {
    if (expected != actual)
      error_ = absl::StrCat(what, ": expected '", expected, "', got '", actual, "'");
  }

  // nodes 3 [prevote] [checkquorum] [async] [lease] [inflight=N] [learners=N,M]
  void nodes() {
    options_ = raft::Options{
        .election_ticks = 10, .heartbeat_ticks = 1, .check_quorum = false, .pre_vote = false};
    raft::ConfState& config = config_;
    for (size_t i = 2; i < words_.size(); ++i) {
      const std::string& option = words_[i];
      if (option == "prevote") options_.pre_vote = true;
      if (option == "checkquorum") options_.check_quorum = true;
      if (option == "async") options_.asynchronous_writes = true;
      if (option == "lease") options_.read_mode = raft::ReadMode::kLease;
      if (option.starts_with("inflight="))
        options_.max_inflight_messages = std::stoul(option.substr(9));
      if (option.starts_with("learners=")) {
        std::istringstream ids(option.substr(9));
        for (std::string id; std::getline(ids, id, ',');)
          config.learners.push_back(std::stoull(id));
      }
    }
    for (raft::NodeId id = 1; id <= number(1); ++id) {
      const bool learner =
          std::find(config.learners.begin(), config.learners.end(), id) != config.learners.end();
      if (!learner) config.voters.push_back(id);
    }
    for (uint64_t n = number(1); n > 0; --n) cluster_.add(options_, config);
  }
  // add: creates a node that has the initial configuration and is not yet a member.
  void add() { cluster_.add(options_, config_); }
  // log N TERM… at TERM
  void log() {
    std::vector<raft::Term> terms;
    size_t i = 2;
    for (; i < words_.size() && words_[i] != "at"; ++i) terms.push_back(number(i));
    cluster_.set_log(number(1), terms, number(i + 1));
  }
  void campaign() { node(1).campaign(); }
  // tick N|all TIMES
  void tick() {
    for (uint64_t times = words_.size() > 2 ? number(2) : 1; times > 0; --times) {
      for (raft::NodeId id = 1; id <= cluster_.size(); ++id) {
        const bool selected = word(1) == "all" || number(1) == id;
        if (selected && cluster_.is_up(id)) cluster_.node(id).tick();
      }
    }
    if (word(1) == "all") error_.clear();
  }
  void timeout() { node(1).set_election_timeout(static_cast<int>(number(2))); }
  void run_cluster() { cluster_.run(); }
  void ready() { cluster_.process_ready(number(1)); }
  void deliver() { cluster_.deliver_all_to(number(1)); }
  void drop() { cluster_.drop_in_flight(); }
  void cut() { cluster_.cut(number(1), number(2)); }
  void isolate() { cluster_.isolate(number(1)); }
  void heal() { cluster_.heal(); }
  void crash() { cluster_.crash(number(1)); }
  void restart() { cluster_.restart(number(1)); }
  void compact() { cluster_.compact(number(1), number(2)); }
  void transfer() { node(1).transfer_leadership(number(2)); }
  void forget() { node(1).forget_leader(); }

  void check_result(raft::StepResult result) {
    const auto arrow = std::find(words_.begin(), words_.end(), "->");
    const bool expect_rejection = arrow != words_.end();
    if (expect_rejection == (result == raft::StepResult::kOk)) error_ = raft::name_of(result);
  }
  // propose N TEXT [-> rejected]
  void propose() { check_result(node(1).propose(word(2))); }
  // read N CONTEXT [-> rejected]
  void read() { check_result(node(1).read_index(word(2))); }
  // change N v4 r1 [explicit|implicit] [-> rejected]
  void change() {
    raft::ConfChange change;
    std::string changes;
    for (size_t i = 2; i < words_.size() && words_[i] != "->"; ++i) {
      if (words_[i] == "explicit") {
        change.transition = raft::Transition::kExplicit;
      } else if (words_[i] == "implicit") {
        change.transition = raft::Transition::kImplicit;
      } else if (words_[i] != "leave") {
        changes += words_[i] + " ";
      }
    }
    change.changes = raft::parse_changes(changes).value_or(std::vector<raft::NodeChange>{});
    check_result(node(1).propose_conf_change(change));
  }

  // expect WHAT N VALUE…
  void expect() {
    const std::string what = word(1);
    const std::string value = join(words_, 3);
    if (what == "leader") {
      expect_equal(
          "leader", word(2),
          word(2) == "none" && cluster_.leader() == 0 ? "none" : absl::StrCat(cluster_.leader()));
    } else if (what == "role") {
      expect_equal(what, value, raft::name_of(core(2).role()));
    } else if (what == "term") {
      expect_equal(what, value, absl::StrCat(core(2).term()));
    } else if (what == "vote") {
      expect_equal(what, value, absl::StrCat(core(2).hard_state().vote));
    } else if (what == "follows") {
      expect_equal(what, value, absl::StrCat(core(2).lead()));
    } else if (what == "committed") {
      expect_equal(what, value, absl::StrCat(core(2).log().committed()));
    } else if (what == "log") {
      expect_equal(what, value, terms_of(number(2)));
    } else if (what == "applied") {
      expect_equal(what, value, absl::StrJoin(cluster_.at(number(2)).applied, " "));
    } else if (what == "config") {
      expect_equal(what, value, core(2).tracker().config().to_string());
    } else if (what == "progress") {
      const raft::Progress* progress = core(2).tracker().find(number(3));
      expect_equal(what, join(words_, 4), progress == nullptr ? "none" : progress->to_string());
    } else if (what == "reads") {
      expect_equal(what, value,
                   absl::StrJoin(cluster_.at(number(2)).reads, " ",
                                 [](std::string* out, const raft::ReadState& read) {
                                   absl::StrAppend(out,
                                                   absl::string_view(read.context.bytes().data(),
                                                                     read.context.bytes().size()),
                                                   "@", read.index);
                                 }));
    } else if (what == "durable") {
      expect_equal(what, value,
                   raft::describe(cluster_.at(number(2)).storage->initial_state().hard_state));
    } else if (what == "flight") {
      expect_equal(what, word(2), absl::StrCat(cluster_.in_flight()));
    } else {
      error_ = absl::StrCat("unknown expectation '", what, "'");
    }
  }

  std::string terms_of(raft::NodeId id) {
    std::vector<raft::Term> terms;
    for (const raft::EntryId& entry : cluster_.log_of(id)) terms.push_back(entry.term);
    return absl::StrJoin(terms, " ");
  }

  Cluster cluster_{1};
  raft::Options options_;
  raft::ConfState config_;  // Initial configuration.
  Words words_;
  std::string error_;
};

}  // namespace

std::vector<Scenario> parse_scenarios(const std::string& text) {
  std::vector<Scenario> scenarios;
  std::istringstream in(text);
  int number = 0;
  for (std::string line; std::getline(in, line);) {
    ++number;
    const std::string command = line.substr(0, line.find('#'));
    if (command.find_first_not_of(" \t") == std::string::npos) continue;
    constexpr std::string_view kStart = "scenario ";
    if (command.starts_with(kStart)) {
      scenarios.push_back({command.substr(kStart.size()), {}});
    } else if (!scenarios.empty()) {
      scenarios.back().lines.emplace_back(number, command);
    }
  }
  return scenarios;
}

std::string run_scenario(const Scenario& scenario) {
  Interpreter interpreter;
  for (const auto& [number, line] : scenario.lines) {
    const std::string error = interpreter.run(line);
    if (!error.empty()) return absl::StrCat("line ", number, ": ", line, ": ", error);
  }
  return {};
}

}  // namespace bookstore::raft_scenarios

#include <algorithm>
#include <cstdlib>
#include <filesystem>
#include <fstream>
#include <map>
#include <optional>
#include <sstream>
#include <string>
#include <vector>

#include "checkout/validation/step_graph.h"
#include "gtest/gtest.h"

// Runs the scenarios in tests/scenarios/checkout/*.txt. Each block has a command, `----` and the
// step graph's expected output. Empty lines separate blocks and # starts a comment line. Commands:
//   begin [amount=MINOR] [floor=MINOR]
//   finish STEP [passed | review | rejected CODE [POINTER…] | unavailable | lost | cancelled]
// Set BOOKSTORE_REWRITE_SCENARIOS=1 to rewrite the files with the current output.
namespace bookstore::checkout {
namespace {

namespace fs = std::filesystem;

const fs::path kFolder = fs::path(BOOKSTORE_SOURCE_DIR) / "tests/scenarios/checkout";

struct Block {
  std::vector<std::string> comments;
  std::string command;
  std::string expected;
};

std::vector<Block> read_blocks(const fs::path& file) {
  std::ifstream in(file);
  std::vector<Block> blocks;
  Block block;
  bool in_output = false;
  const auto close = [&] {
    if (!block.command.empty() || !block.comments.empty()) blocks.push_back(std::move(block));
    block = {};
    in_output = false;
  };
  for (std::string line; std::getline(in, line);) {
    if (line.empty()) {
      close();
    } else if (line == "----") {
      in_output = true;
    } else if (in_output) {
      block.expected += line + "\n";
    } else if (line.starts_with('#')) {
      block.comments.push_back(line);
    } else {
      block.command = line;
    }
  }
  close();
  return blocks;
}

std::vector<std::string> words(const std::string& line) {
  std::istringstream in(line);
  std::vector<std::string> all;
  for (std::string word; in >> word;) all.push_back(word);
  return all;
}

std::string steps_line(const std::string& verb, const std::vector<Step>& steps) {
  if (steps.empty()) return "";
  std::string line = verb;
  for (const Step step : steps) line += " " + std::string(to_text(step));
  return line + "\n";
}

std::string list_line(const std::string& name, const std::vector<std::string>& items) {
  if (items.empty()) return "";
  std::string line = name;
  for (const std::string& item : items) line += " " + item;
  return line + "\n";
}

std::string render(const StepActions& actions) {
  std::string text = steps_line("cancel", actions.cancel) + steps_line("start", actions.start);
  if (actions.result.has_value()) {
    static const std::map<ValidationResult::Kind, std::string> kKinds = {
        {ValidationResult::Kind::kAccept, "accept"},
        {ValidationResult::Kind::kReview, "review"},
        {ValidationResult::Kind::kReject, "reject"},
        {ValidationResult::Kind::kUnavailable, "unavailable"}};
    text += "result " + kKinds.at(actions.result->kind);
    if (!actions.result->code.empty()) text += " " + actions.result->code;
    text += "\n";
    for (const FieldError& error : actions.result->errors) {
      text += "error " + error.code + (error.pointer.empty() ? "" : " ") + error.pointer + "\n";
    }
    text += list_line("degraded", actions.result->degraded);
    text += list_line("policy", actions.result->policies);
  }
  return text.empty() ? "nothing\n" : text;
}

std::optional<Step> step_named(const std::string& name) {
  for (const Step step : kSteps) {
    if (to_text(step) == name) return step;
  }
  return std::nullopt;
}

std::optional<StepResult> result_of(const std::vector<std::string>& command) {
  static const std::map<std::string, StepResult::Kind> kKinds = {
      {"passed", StepResult::Kind::kPassed},     {"review", StepResult::Kind::kReview},
      {"rejected", StepResult::Kind::kRejected}, {"unavailable", StepResult::Kind::kUnavailable},
      {"lost", StepResult::Kind::kLost},         {"cancelled", StepResult::Kind::kCancelled}};
  StepResult result;
  if (command.size() < 3) return result;
  const auto kind = kKinds.find(command[2]);
  if (kind == kKinds.end()) return std::nullopt;
  result.kind = kind->second;
  if (result.kind == StepResult::Kind::kRejected) {
    if (command.size() < 4) return std::nullopt;
    result.code = command[3];
    for (size_t at = 4; at < command.size(); ++at) {
      result.errors.push_back({command[at], result.code, "It is wrong."});
    }
    if (result.errors.empty()) result.errors.push_back({"", result.code, "It is declined."});
  }
  return result;
}

// Runs the commands of one file against a StepGraph and returns the output of each.
class Scenario {
 public:
  std::string run(const std::string& line) {
    const std::vector<std::string> command = words(line);
    if (command.front() == "begin") return begin(command);
    if (command.front() != "finish" || command.size() < 2 || !graph_.has_value()) {
      return "unknown command\n";
    }
    const auto step = step_named(command[1]);
    const auto result = result_of(command);
    if (!step.has_value() || !result.has_value()) return "unknown command\n";
    if (!graph_->running(*step)) return "not running\n";
    return render(graph_->on_finished(*step, *result));
  }

 private:
  std::string begin(const std::vector<std::string>& command) {
    StepGraph::Config config{2'599, 5'000};
    for (const std::string& word : command) {
      if (word.starts_with("amount=")) config.amount_minor = std::stoll(word.substr(7));
      if (word.starts_with("floor=")) config.small_order_max_minor = std::stoll(word.substr(6));
    }
    graph_.emplace(config);
    return render(graph_->begin());
  }

  std::optional<StepGraph> graph_;
};

void rewrite(const fs::path& file, const std::vector<Block>& blocks,
             const std::vector<std::string>& outputs) {
  std::ofstream out(file);
  for (size_t at = 0; at < blocks.size(); ++at) {
    if (at > 0) out << "\n";
    for (const std::string& comment : blocks[at].comments) out << comment << "\n";
    if (blocks[at].command.empty()) continue;
    out << blocks[at].command << "\n----\n" << outputs[at];
  }
}

TEST(StepGraphScenarios, OutputMatchesEveryFile) {
  const bool rewriting = std::getenv("BOOKSTORE_REWRITE_SCENARIOS") != nullptr;
  size_t files = 0;
  for (const auto& entry : fs::directory_iterator(kFolder)) {
    if (entry.path().extension() != ".txt") continue;
    ++files;
    Scenario scenario;
    const std::vector<Block> blocks = read_blocks(entry.path());
    std::vector<std::string> outputs;
    bool ended = false;
    for (const Block& block : blocks) {
      outputs.push_back(block.command.empty() ? "" : scenario.run(block.command));
      ended = ended || outputs.back().find("result ") != std::string::npos;
      if (!rewriting && !block.command.empty()) {
        EXPECT_EQ(outputs.back(), block.expected)
            << entry.path().filename() << ": " << block.command;
      }
    }
    EXPECT_TRUE(ended) << entry.path().filename() << " has no result";
    if (rewriting) rewrite(entry.path(), blocks, outputs);
  }
  EXPECT_GE(files, 12u) << "in " << kFolder;
}

}  // namespace
}  // namespace bookstore::checkout

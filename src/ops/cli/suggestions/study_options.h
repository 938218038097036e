#pragma once

#include <filesystem>

#include "absl/status/statusor.h"
#include "json/fwd.h"
#include "suggestions/training/history_file.h"
#include "suggestions/training/study.h"

namespace CLI {
class App;
}

namespace bookstore::cli {

struct StudyInput {
  suggestions::History history;
  suggestions::OrdersSummary summary = {};
};

// The options and steps that `suggestions fit` and `bench recommend` share.
struct StudyOptions {
  std::filesystem::path history, books, model, plot;
  bool own_model = false;
  suggestions::HistoryFileOptions file;
  suggestions::Split split;

  void declare(CLI::App& command);
  // Checks the split and the path of the plot. Call it before any long work.
  absl::Status check() const;
  // Adds the files `books` and `history` to `builder`, and computes the embeddings of `books`.
  absl::StatusOr<StudyInput> read_files(suggestions::HistoryBuilder builder = {}) const;
  // Runs the study with a progress bar on stderr, and writes the plot.
  absl::StatusOr<suggestions::Study> run(const suggestions::History& orders,
                                         const suggestions::Weights& current) const;
};

// Reads a weights file. Errors name the file.
absl::StatusOr<suggestions::Weights> read_weights_file(const std::filesystem::path& path);

json::Object study_json(const StudyInput& input, const suggestions::Study& study);
// Prints the comparison of the methods and the weights to stdout.
void print_study(const StudyInput& input, const suggestions::Study& study);

}  // namespace bookstore::cli

#include "cli/suggestions/study_options.h"

#include <unistd.h>

#include <CLI/CLI.hpp>
#include <algorithm>
#include <array>
#include <string>
#include <utility>
#include <vector>

#include "absl/strings/str_format.h"
#include "base/clock.h"
#include "base/file.h"
#include "base/installation.h"
#include "base/status.h"
#include "embedding/model.h"
#include "json/json.h"
#include "learning/chart.h"
#include "suggestions/vectors/book_text.h"
#include "terminal/console.h"

namespace bookstore::cli {
namespace {

struct StudyMethodName {
  const char* key;
  const char* label;
};
constexpr std::array<StudyMethodName, suggestions::kMethods> kStudyMethodNames = {{
    {"fitted", "blend, fitted weights"},
    {"current", "blend, current weights"},
    {"recent_popularity", "recent popularity"},
    {"all_time_popularity", "all-time popularity"},
    {"item_to_item", "co-purchase alone"},
}};

// Returns a function that draws a progress bar for each stage.
suggestions::StudyProgress study_progress(terminal::Console& console) {
  return [&console, started_ms = base::SystemClock().steady_ms()](
             const std::string& stage, size_t done, size_t total) mutable {
    const base::SteadyMs now_ms = base::SystemClock().steady_ms();
    if (done == total || done % 32 == 0)
      console.progress({stage, done, total, now_ms - started_ms});
    if (done == total) started_ms = now_ms;
  };
}

void embed_history_books(const embedding::Model& model, suggestions::History& history) {
  constexpr size_t kBatch = 64;
  terminal::Console console(stderr);
  const auto progress = study_progress(console);
  for (size_t done = 0; done < history.books.size();) {
    std::vector<std::string> texts;
    for (size_t i = done; i < std::min(done + kBatch, history.books.size()); ++i) {
      texts.push_back(suggestions::book_text(history.books[i]));
      history.books[i].described =
          history.books[i].description.size() >= suggestions::kDescriptionBytesMin;
      history.books[i].description.clear();  // The ranking does not use it.
    }
    for (std::vector<float>& vector : model.encode(texts))
      history.vectors[done++] = std::move(vector);
    progress("embeddings", done, history.books.size());
  }
}

std::string study_svg(const suggestions::Study& study, const std::string& source) {
  learning::BarChart::Group group{
      absl::StrFormat("%s (%d customers tested)", source, study.test_queries), {}};
  for (size_t i = 0; i < suggestions::kMethods; ++i) {
    group.bars.push_back(
        {kStudyMethodNames[i].label, study.methods[i].ndcg.mean, i == suggestions::kFittedWeights});
  }
  return learning::to_svg(
      learning::BarChart{"Recommendations: nDCG@20 on the test slice", {group}});
}

}  // namespace

void StudyOptions::declare(CLI::App& command) {
  CLI::Option* const history_option =
      command.add_option("--history", history, "file of purchases")->type_name("FILE");
  command.add_option("--books", books, "file of titles and authors for --history")
      ->needs(history_option)
      ->type_name("FILE");
  command
      .add_option("--known-column", file.known_column,
                  "column of --history with 1 for the purchases that the shop knows, else 0")
      ->needs(history_option)
      ->type_name("NAME");
  command.add_option("--weeks", file.weeks, "period of a history without times")
      ->capture_default_str()
      ->needs(history_option)
      ->check(CLI::TypeValidator<uint32_t>(""))
      ->check(CLI::Range(1, 10'000))
      ->type_name("N");
  command.add_option("--test-from", split.test_from, "fraction of purchases before the test slice")
      ->capture_default_str()
      ->type_name("FRACTION");
  command.add_option("--slice", split.slice, "size of the validation and test slices")
      ->capture_default_str()
      ->type_name("FRACTION");
  model = base::installed_data("model");
  command.add_option("--model", model, "embedding model for --books (default: the supplied model)")
      ->check(CLI::ExistingDirectory)
      ->type_name("DIR");
  command.add_flag("--own-model", own_model, "allow a model other than the pinned one");
  command.add_option("--plot", plot, "write the comparison as a chart")->type_name("FILE.svg");
}

absl::Status StudyOptions::check() const {
  BOOKSTORE_RETURN_IF_ERROR(suggestions::check_split(split));
  if (plot.empty()) return absl::OkStatus();
  if (std::error_code ignored; std::filesystem::is_directory(plot, ignored))
    return absl::InvalidArgumentError("--plot must name a file, but " + plot.string() +
                                      " is a folder");
  if (::access((plot.parent_path() / ".").c_str(), W_OK) != 0)
    return base::file_error("cannot write", plot);
  return absl::OkStatus();
}

absl::StatusOr<StudyInput> StudyOptions::read_files(suggestions::HistoryBuilder builder) const {
  if (!books.empty()) {
    BOOKSTORE_ASSIGN_OR_RETURN(const auto books_file, learning::DataFile::read(books));
    BOOKSTORE_RETURN_IF_ERROR(suggestions::read_books(books_file, builder));
  }
  BOOKSTORE_ASSIGN_OR_RETURN(const auto orders_file, learning::DataFile::read(history));
  BOOKSTORE_ASSIGN_OR_RETURN(const auto summary,
                             suggestions::read_orders(orders_file, file, !books.empty(), builder));
  StudyInput input{std::move(builder).build(), summary};
  if (books.empty()) return input;
  if (model.empty()) return absl::InvalidArgumentError("--books needs --model");
  BOOKSTORE_ASSIGN_OR_RETURN(const auto encoder,
                             embedding::load_chosen({.folder = model, .own = own_model}));
  embed_history_books(encoder, input.history);
  return input;
}

absl::StatusOr<suggestions::Study> StudyOptions::run(const suggestions::History& orders,
                                                     const suggestions::Weights& current) const {
  terminal::Console console(stderr);
  BOOKSTORE_ASSIGN_OR_RETURN(
      const auto study, suggestions::run_study(orders, current, split, study_progress(console)));
  if (plot.empty()) return study;
  const std::string source = history.empty() ? "Completed orders" : history.filename().string();
  BOOKSTORE_RETURN_IF_ERROR(base::write_file(plot, study_svg(study, source)));
  return study;
}

absl::StatusOr<suggestions::Weights> read_weights_file(const std::filesystem::path& path) {
  BOOKSTORE_ASSIGN_OR_RETURN(const std::string text, base::read_file(path));
  const auto weights = suggestions::parse_weights(text);
  return weights.ok() ? weights : base::annotate(weights.status(), path.string());
}

json::Object study_json(const StudyInput& input, const suggestions::Study& study) {
  json::Object methods;
  for (size_t i = 0; i < suggestions::kMethods; ++i) {
    const auto& [recall, ndcg, coverage] = study.methods[i];
    methods[kStudyMethodNames[i].key] = json::Object{
        {"ndcg_at_20", json::Object{{"mean", ndcg.mean}, {"low", ndcg.low}, {"high", ndcg.high}}},
        {"recall_at_20", recall},
        {"coverage", coverage}};
  }
  return {{"titles", study.titles},
          {"customers", study.customers},
          {"purchases", study.purchases},
          {"period", suggestions::describe_period(input.history, input.summary.times)},
          {"unknown_book_ids", input.summary.unknown_book_ids},
          {"validation_queries", study.validation_queries},
          {"test_queries", study.test_queries},
          {"popularity_decay_weeks", suggestions::kDecayWeeks[study.popularity_horizon]},
          {"methods", std::move(methods)},
          {"fitted_weights", suggestions::weights_json(study.fitted)},
          {"accepted", study.accepted()}};
}

void print_study(const StudyInput& input, const suggestions::Study& study) {
  terminal::Console console(stdout);
  console.line(absl::StrFormat("%d titles, %d customers, %d first purchases.", study.titles,
                               study.customers, study.purchases));
  console.line(suggestions::describe_period(input.history, input.summary.times));
  if (input.summary.unknown_book_ids > 0) {
    console.line(
        absl::StrFormat("Book ids without authors, series or text: %d. Describe them with --books.",
                        input.summary.unknown_book_ids));
  }
  console.line(absl::StrFormat("Fitted on %d returning customers and tested on %d.\n",
                               study.validation_queries, study.test_queries));
  std::vector<std::vector<terminal::Cell>> rows;
  rows.reserve(suggestions::kFeatures);
  for (size_t i = 0; i < suggestions::kFeatures; ++i) {
    rows.push_back({{std::string(suggestions::kFeatureInfo[i].name)},
                    {absl::StrFormat("%+.2f", study.current[i])},
                    {absl::StrFormat("%+.2f", study.fitted[i])}});
  }
  console.table({"feature", "current", "fitted"}, rows);
  console.line("");
  rows.clear();
  for (size_t i = 0; i < suggestions::kMethods; ++i) {
    const auto& [recall, ndcg, coverage] = study.methods[i];
    std::string label = kStudyMethodNames[i].label;
    if (i == suggestions::kRecentPopularity)
      label += absl::StrFormat(" (%g weeks)", suggestions::kDecayWeeks[study.popularity_horizon]);
    rows.push_back({{label},
                    {absl::StrFormat("%.4f", ndcg.mean)},
                    {absl::StrFormat("%.4f–%.4f", ndcg.low, ndcg.high)},
                    {absl::StrFormat("%.4f", recall)},
                    {absl::StrFormat("%.1f %%", 100 * coverage)}});
  }
  console.table({"method", "nDCG@20", "95 % interval", "recall@20", "titles shown"}, rows);
}

}  // namespace bookstore::cli

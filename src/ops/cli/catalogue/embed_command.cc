#include <fcntl.h>
#include <sys/stat.h>
#include <unistd.h>

#include <algorithm>
#include <cerrno>
#include <cmath>
#include <fstream>
#include <thread>

#include "absl/strings/str_cat.h"
#include "absl/strings/str_format.h"
#include "base/clock.h"
#include "base/installation.h"
#include "base/status.h"
#include "cli/catalogue/embed_jsonl.h"
#include "cli/commands.h"
#include "embedding/batching.h"
#include "embedding/model.h"
#include "platform/os/fd.h"
#include "terminal/console.h"

namespace bookstore::cli {
namespace {

// Options of `./bookstore embed`, which runs the text embedding model behind search and suggestions
// on arbitrary text.
struct EmbedOptions {
  std::filesystem::path model;     // a sentence-transformers folder
  bool own_model = false;          // allow a model other than the pinned all-MiniLM-L6-v2
  std::vector<std::string> texts;  // if empty, reads JSON Lines from `input`
  std::filesystem::path input;     // if empty, stdin
  bool user_text = false;  // treat special tokens such as [SEP] as plain text, as the services do
  std::string precision = "fp32";  // or "int8"
  int threads = 0;                 // 0 means one per core
};

namespace fs = std::filesystem;

// Shorter runs show no progress bar.
constexpr base::DurationMs kProgressDelayMs = 1'000;

size_t thread_count(const EmbedOptions& options) {
  if (options.threads > 0) return static_cast<size_t>(options.threads);
  return std::max(1u, std::thread::hardware_concurrency());
}

// Embeds the texts on all threads, in batches of similar length.
std::vector<EmbeddedText> embed_texts(const embedding::Model& model, const EmbedOptions& options,
                                      std::span<const std::string> texts) {
  const auto specials =
      options.user_text ? embedding::SpecialTokens::kAsText : embedding::SpecialTokens::kAsIds;
  std::vector<EmbeddedText> result(texts.size());
  std::vector<size_t> lengths;
  for (size_t i = 0; i < texts.size(); ++i) {
    result[i].ids = model.tokenize(texts[i], specials);
    lengths.push_back(result[i].ids.size());
  }
  const auto batches = embedding::plan_batches(lengths, embedding::kPassTokens);
  embedding::run_jobs(
      batches.size(), thread_count(options),
      [&](size_t job) {
        std::vector<std::vector<embedding::TokenId>> batch;
        for (const size_t index : batches[job]) batch.push_back(result[index].ids);
        auto vectors = model.encode_ids(batch);
        for (size_t i = 0; i < vectors.size(); ++i) {
          result[batches[job][i]].embedding = std::move(vectors[i]);
        }
      },
      [](size_t) { return true; });
  return result;
}

double cosine(const std::vector<float>& a, const std::vector<float>& b) {
  double dot = 0, aa = 0, bb = 0;
  for (size_t i = 0; i < a.size(); ++i) {
    dot += double{a[i]} * b[i];
    aa += double{a[i]} * a[i];
    bb += double{b[i]} * b[i];
  }
  return dot / std::max(std::sqrt(aa * bb), 1e-12);
}

int embed_arguments(const embedding::Model& model, const EmbedOptions& options) {
  const auto embedded = embed_texts(model, options, options.texts);
  for (const EmbeddedText& text : embedded) {
    const auto line = format_embedded(text);
    if (!line.ok()) return terminal::fail(line.status());
    std::fputs(line->c_str(), stdout);
  }
  std::fflush(stdout);
  std::vector<std::vector<terminal::Cell>> rows;
  for (size_t a = 0; a < embedded.size(); ++a) {
    for (size_t b = a + 1; b < embedded.size(); ++b) {
      rows.push_back(
          {{absl::StrFormat("%.3f", cosine(embedded[a].embedding, embedded[b].embedding))},
           {options.texts[a]},
           {options.texts[b]}});
    }
  }
  // Uses stderr, so that stdout contains only the vectors.
  if (!rows.empty()) terminal::Console(stderr).table({"cosine", "text 1", "text 2"}, rows);
  return 0;
}

// Returns the number of lines in a regular file, or 0 for a pipe, which cannot be read twice.
uint64_t count_lines(const fs::path& path) {
  std::error_code ignored;
  if (path.empty() || !fs::is_regular_file(path, ignored)) return 0;
  std::ifstream file(path, std::ios::binary);
  return static_cast<uint64_t>(std::count(std::istreambuf_iterator<char>(file), {}, '\n'));
}

// Shows a progress bar on stderr if the number of input lines is known.
class EmbedProgress {
 public:
  explicit EmbedProgress(uint64_t total)
      : console_(stderr), total_(total), started_ms_(clock_.steady_ms()) {}

  void operator()(uint64_t lines) {
    const base::DurationMs elapsed_ms = clock_.steady_ms() - started_ms_;
    if (total_ > 0 && elapsed_ms > kProgressDelayMs) {
      console_.progress({"texts", lines, std::max(lines, total_), elapsed_ms});
    }
  }
  void end() { console_.end_progress(); }

 private:
  const base::SystemClock clock_;
  terminal::Console console_;
  const uint64_t total_;
  const base::SteadyMs started_ms_;
};

int embed_input(const embedding::Model& model, const EmbedOptions& options) {
  platform::Fd file;
  if (!options.input.empty()) {
    file = platform::Fd(::open(options.input.c_str(), O_RDONLY | O_CLOEXEC));
    if (!file.open()) {
      return terminal::fail(
          absl::ErrnoToStatus(errno, absl::StrCat("cannot read ", options.input.string())));
    }
  }
  if (!file.open() && ::isatty(STDIN_FILENO) == 1) {
    terminal::Console(stderr).line(
        "reading lines like {\"text\":\"…\"} from the terminal; press Ctrl-D to finish");
  }
  EmbedProgress progress(count_lines(options.input));
  const absl::Status status = embed_lines(
      file.open() ? file.get() : STDIN_FILENO, STDOUT_FILENO,
      [&](std::span<const std::string> texts) { return embed_texts(model, options, texts); },
      [&](uint64_t lines) { progress(lines); });
  progress.end();
  return status.ok() ? 0 : terminal::fail(status);
}

// Prints {"ids":[…],"embedding":[…]}, the token ids and the vector, for each text or input line
// {"text":…}. For `texts`, also prints the pairwise cosine similarities to stderr. Returns 0, or 1
// on any error.
int embed(const EmbedOptions& options) {
  const auto precision = embedding::parse_precision(options.precision);
  if (!precision) return terminal::fail("--precision must be fp32 or int8");
  const auto model =
      options.own_model
          ? embedding::Model::load_unpinned(options.model, embedding::VectorLength::kAsTrained,
                                            *precision)
          : embedding::Model::load(options.model, embedding::kAllMiniLmL6V2, *precision);
  if (!model.ok()) return terminal::fail(model.status());
  return options.texts.empty() ? embed_input(*model, options) : embed_arguments(*model, options);
}

}  // namespace

void add_embed(CommandLine& line) {
  auto& options = line.make<EmbedOptions>();
  CLI::App* const command = line.add("embed", kNoOptions, [&](Shop&) { return embed(options); });
  command->add_option("text", options.texts, "texts to embed (default: read JSON Lines)")
      ->type_name("TEXT…");
  command
      ->add_option("--input", options.input,
                   "read lines {\"text\":\"…\"} from FILE instead of stdin")
      ->excludes("text")
      ->type_name("FILE");
  command->add_flag("--user-text", options.user_text,
                    "treat special tokens such as [SEP] as plain text, as the services do");
  command->add_option("--precision", options.precision, "inference precision")
      ->capture_default_str()
      ->check(CLI::IsMember({"fp32", "int8"}));
  command->add_option("--threads", options.threads, "worker threads (default: one per core)")
      ->check(CLI::Range(1, 1'024))
      ->type_name("N");
  options.model = base::installed_data("model");
  command
      ->add_option("--model", options.model,
                   "sentence-transformers model folder (default: the supplied model)")
      ->required(options.model.empty())
      ->check(CLI::ExistingDirectory)
      ->type_name("DIR");
  command->add_flag("--own-model", options.own_model, "allow a model other than the pinned one");
  command->footer(
      "Prints {\"ids\":[…],\"embedding\":[…]} for each text. As in the reference implementation,\n"
      "special tokens in a text map to their ids, unless --user-text is set. An invalid input\n"
      "line stops the command with its line number and exit code 1; earlier lines are printed.\n"
      "For texts given as arguments, pairwise cosine similarities are printed to stderr.\n\n"
      "Examples:\n"
      "  ./bookstore embed 'a whale hunt' 'a sea adventure'\n"
      "  echo '{\"text\":\"a whale hunt\"}' | ./bookstore embed");
}

}  // namespace bookstore::cli

#include "tests/conformance/tokenizer/check.h"

#include <cstdlib>
#include <fstream>
#include <random>

#include "absl/strings/str_cat.h"
#include "absl/strings/str_join.h"
#include "base/status.h"
#include "base/text/utf8.h"
#include "embedding/loading/model_files.h"
#include "json/json.h"
#include "platform/state/install_paths.h"
#include "terminal/console.h"
#include "tests/conformance/tokenizer/comparison.h"
#include "tests/conformance/tokenizer/texts.h"

namespace bookstore::conformance {
namespace {

namespace fs = std::filesystem;
using embedding::SpecialTokens;
using embedding::TokenizerOptions;

constexpr int kExitDifferences = 2;
// Each alternative setting and each generated vocabulary is tested on 1/kSampleDivisor of the
// lines.
constexpr uint64_t kSampleDivisor = 50;
constexpr size_t kGeneratedVocabularies = 3;
constexpr char32_t kCodePoints = 0x110000;

struct Findings {
  std::vector<ComparedTexts> kinds;
  std::vector<TokenizerDifference> differences;

  uint64_t different() const {
    uint64_t sum = 0;
    for (const ComparedTexts& kind : kinds) sum += kind.differences;
    return sum;
  }
  uint64_t texts() const {
    uint64_t sum = 0;
    for (const ComparedTexts& kind : kinds) sum += kind.texts;
    return sum;
  }
};

// Accumulates the results of successive comparisons with the tokenizer of one model. Skips the rest
// after the first error.
class Collector {
 public:
  // Returns our tokenizer with the given options, or with the model's defaults.
  using MakeTokenizer = std::function<absl::StatusOr<std::unique_ptr<const embedding::Tokenizer>>(
      const std::optional<TokenizerOptions>&)>;

  Collector(TokenizerComparison& comparison, MakeTokenizer make_tokenizer, Findings& findings)
      : comparison_(comparison), make_tokenizer_(std::move(make_tokenizer)), findings_(findings) {}

  void compare(const std::string& label, const TokenizerCall& call, uint64_t count,
               const TokenizerComparison::Texts& text) {
    if (status_.ok()) status_ = add(label, call, count, text);
  }
  absl::Status finish() {
    const auto& found = comparison_.differences();
    findings_.differences.insert(findings_.differences.end(), found.begin(), found.end());
    return status_;
  }

 private:
  absl::Status add(const std::string& label, const TokenizerCall& call, uint64_t count,
                   const TokenizerComparison::Texts& text) {
    BOOKSTORE_ASSIGN_OR_RETURN(const auto ours, make_tokenizer_(call.options));
    BOOKSTORE_ASSIGN_OR_RETURN(auto kind, comparison_.compare(label, *ours, call, count, text));
    findings_.kinds.push_back(std::move(kind));
    return absl::OkStatus();
  }

  TokenizerComparison& comparison_;
  const MakeTokenizer make_tokenizer_;
  Findings& findings_;
  absl::Status status_;
};

// The text that surrounds a code point under test.
struct Context {
  const char* name;
  const char* before;
  const char* after;
};
constexpr Context kContexts[] = {{"code points, alone", "", ""},
                                 {"code points, inside a word", "book", "shop"},
                                 {"code points, between words", "a book ", " shop"}};

void compare_code_points(Collector& collector, size_t length_max, uint64_t step) {
  for (const Context& context : kContexts) {
    collector.compare(context.name, {.length_max = length_max}, kCodePoints / step,
                      [&](uint64_t number) -> std::optional<std::string> {
                        const auto c = static_cast<char32_t>(number * step);
                        if (c >= 0xD800 && c <= 0xDFFF) return std::nullopt;
                        std::string text = context.before;
                        base::utf8::append(c, text);
                        return text + context.after;
                      });
  }
}

std::string describe(const TokenizerOptions& options) {
  std::string text = options.do_lower_case ? "lines, lower case" : "lines, case kept";
  text += options.strip_accents ? ", no accents" : ", accents";
  return text + (options.tokenize_chinese_chars ? "" : ", CJK joined");
}

void compare_lines(Collector& collector, const TokenizerTexts& texts, size_t length_max,
                   uint64_t lines) {
  const auto line = [&](uint64_t number) { return std::optional(texts.text(number)); };
  collector.compare("generated lines", {.length_max = length_max}, lines, line);
  collector.compare("generated lines, special tokens as text",
                    {.specials = SpecialTokens::kAsText, .length_max = length_max}, lines,
                    [&](uint64_t number) -> std::optional<std::string> {
                      std::string text = texts.text(number);
                      if (text.find_first_of("[<") == text.npos) return std::nullopt;
                      return text;
                    });
}

void compare_word_piece_options(Collector& collector, const TokenizerTexts& texts, uint64_t lines) {
  for (unsigned bits = 0; bits < 8; ++bits) {
    const TokenizerOptions options{.tokenize_chinese_chars = (bits & 1) == 0,
                                   .strip_accents = (bits & 2) == 0,
                                   .do_lower_case = bits < 4};
    // A short limit exercises truncation at many positions.
    collector.compare(describe(options), {.options = options, .length_max = 24},
                      lines / kSampleDivisor, [&, first = lines + bits * lines](uint64_t number) {
                        return std::optional(texts.text(first + number));
                      });
  }
}

// A temporary folder that the destructor removes.
class TemporaryFolder {
 public:
  TemporaryFolder() {
    std::string pattern = (fs::temp_directory_path() / "bookstore-check-XXXXXX").string();
    if (::mkdtemp(pattern.data()) != nullptr) path_ = pattern;
  }
  ~TemporaryFolder() {
    std::error_code ignored;
    if (!path_.empty()) fs::remove_all(path_, ignored);
  }
  TemporaryFolder(const TemporaryFolder&) = delete;
  TemporaryFolder& operator=(const TemporaryFolder&) = delete;
  const fs::path& path() const { return path_; }

 private:
  fs::path path_;
};

// Keeps a tenth of the tokens and about half of the short ones, so that words split differently or
// become [UNK].
std::vector<std::string> sample_vocabulary(const std::vector<std::string>& tokens, uint64_t seed) {
  std::mt19937_64 engine(seed);
  std::vector<std::string> kept = {"[PAD]", "[UNK]", "[CLS]", "[SEP]", "[MASK]"};
  const std::vector<std::string> specials = kept;
  for (const std::string& token : tokens) {
    if (std::find(specials.begin(), specials.end(), token) != specials.end()) continue;
    const size_t letters = base::utf8::count(token);
    if (engine() % 10 == 0 || (letters <= 3 && engine() % 2 == 0)) kept.push_back(token);
  }
  return kept;
}

class Check {
 public:
  explicit Check(const CheckTokenizerOptions& options) : options_(options), console_(stderr) {}

  absl::StatusOr<Findings> run() {
    BOOKSTORE_ASSIGN_OR_RETURN(const auto files, embedding::ModelFiles::open(options_.model));
    BOOKSTORE_ASSIGN_OR_RETURN(const auto config, files.config());
    BOOKSTORE_ASSIGN_OR_RETURN(const auto use, files.sequence_config(config, length_max_));
    BOOKSTORE_ASSIGN_OR_RETURN(const auto tokens, files.tokens());
    length_max_ = use.tokens_max;
    Findings findings;
    BOOKSTORE_RETURN_IF_ERROR(compare_model(files, tokens, use.options, findings));
    if (files.tokenizer_kind() != embedding::TokenizerKind::kWordPiece) return findings;
    for (size_t i = 0; i < kGeneratedVocabularies; ++i) {
      BOOKSTORE_RETURN_IF_ERROR(compare_generated_vocabulary(
          sample_vocabulary(tokens, options_.seed + i),
          absl::StrCat("lines, generated vocabulary ", i + 1), findings));
    }
    return findings;
  }

 private:
  absl::StatusOr<ReferenceTokenizer> start(const fs::path& folder) const {
    return ReferenceTokenizer::start(
        options_.python, platform::project_root() / "tools" / "reference_tokenizer.py", folder);
  }
  TokenizerComparison::ProgressCallback progress_callback() {
    return [this](const base::Progress& progress) { console_.progress(progress); };
  }

  absl::Status compare_model(const embedding::ModelFiles& files,
                             const std::vector<std::string>& tokens,
                             const TokenizerOptions& model_options, Findings& findings) {
    BOOKSTORE_ASSIGN_OR_RETURN(auto reference, start(options_.model));
    TokenizerComparison comparison(reference, clock_, progress_callback());
    Collector collector(
        comparison,
        [&](const auto& options) { return files.tokenizer(options.value_or(model_options)); },
        findings);
    const TokenizerTexts texts(tokens, options_.seed);
    compare_lines(collector, texts, length_max_, options_.lines);
    if (files.tokenizer_kind() == embedding::TokenizerKind::kWordPiece) {
      compare_word_piece_options(collector, texts, options_.lines);
    }
    compare_code_points(collector, length_max_, options_.code_point_step);
    return collector.finish();
  }

  absl::Status compare_generated_vocabulary(const std::vector<std::string>& tokens,
                                            const std::string& label, Findings& findings) {
    const TemporaryFolder folder;
    std::ofstream file(folder.path() / "vocab.txt", std::ios::binary);
    file << absl::StrJoin(tokens, "\n") << "\n";
    file.close();
    if (!file) return absl::UnavailableError("cannot write to the temporary folder");
    BOOKSTORE_ASSIGN_OR_RETURN(auto reference, start(folder.path()));
    BOOKSTORE_ASSIGN_OR_RETURN(const auto vocabulary, embedding::Vocabulary::make(tokens));
    TokenizerComparison comparison(reference, clock_, progress_callback());
    Collector collector(
        comparison,
        [&](const auto&) {
          return std::make_unique<const embedding::WordPieceTokenizer>(vocabulary);
        },
        findings);
    const TokenizerTexts texts(tokens, options_.seed);
    collector.compare(label, {.length_max = length_max_}, options_.lines / kSampleDivisor,
                      [&](uint64_t number) { return std::optional(texts.text(number)); });
    return collector.finish();
  }

  const CheckTokenizerOptions& options_;
  const base::SystemClock clock_;
  terminal::Console console_;
  size_t length_max_ = 256;
};

void print_report(const CheckTokenizerOptions& options, const Findings& findings) {
  terminal::Console console(stdout);
  std::vector<std::vector<terminal::Cell>> rows;
  rows.reserve(findings.kinds.size());
  for (const ComparedTexts& kind : findings.kinds) {
    rows.push_back({{kind.label},
                    {std::to_string(kind.texts)},
                    {std::to_string(kind.differences),
                     kind.differences == 0 ? terminal::Colour::kGreen : terminal::Colour::kRed},
                    {terminal::format_duration(kind.elapsed_ms)}});
  }
  console.table({"texts", "compared", "different", "duration"}, rows);
  for (size_t i = 0; i < findings.differences.size() && i < options.shown_max; ++i) {
    const TokenizerDifference& difference = findings.differences[i];
    console.line(absl::StrCat("\n", difference.label, ": ", escape_text(difference.text),
                              "\n  ours    ", absl::StrJoin(difference.ours, " "), "\n  theirs  ",
                              absl::StrJoin(difference.theirs, " ")));
  }
  console.line(absl::StrCat(findings.texts(), " texts, ", findings.different(),
                            " different; --seed ", options.seed, " reproduces these lines"));
}

json::Array to_json(const std::vector<embedding::TokenId>& ids) {
  return json::Array(ids.begin(), ids.end());
}

void print_json(const CheckTokenizerOptions& options, const Findings& findings) {
  json::Array kinds, differences;
  for (const ComparedTexts& kind : findings.kinds) {
    kinds.push_back(json::Object{{"texts", kind.label},
                                 {"compared", kind.texts},
                                 {"different", kind.differences},
                                 {"elapsed_ms", kind.elapsed_ms}});
  }
  for (const TokenizerDifference& difference : findings.differences) {
    differences.push_back(json::Object{{"texts", difference.label},
                                       {"text", difference.text},
                                       {"ours", to_json(difference.ours)},
                                       {"theirs", to_json(difference.theirs)}});
  }
  std::puts(json::write(json::Object{{"seed", options.seed},
                                     {"compared", findings.texts()},
                                     {"different", findings.different()},
                                     {"kinds", std::move(kinds)},
                                     {"differences", std::move(differences)}})
                .c_str());
}

}  // namespace

int check_tokenizer(const CheckTokenizerOptions& options) {
  const auto findings = Check(options).run();
  if (!findings.ok()) return terminal::fail(findings.status());
  if (options.as_json) print_json(options, *findings);
  if (!options.as_json) print_report(options, *findings);
  return findings->different() == 0 ? 0 : kExitDifferences;
}

}  // namespace bookstore::conformance

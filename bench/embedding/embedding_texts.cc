#include "bench/embedding/embedding_texts.h"

#include <sstream>
#include <variant>

#include "absl/strings/str_cat.h"
#include "base/file.h"
#include "base/status.h"
#include "catalogue/tables/table_source.h"
#include "suggestions/vectors/book_text.h"

namespace bookstore::bench {
namespace {

std::vector<std::string> words_of(const std::vector<std::string>& texts) {
  std::vector<std::string> words;
  for (const std::string& text : texts) {
    std::istringstream stream(text);
    for (std::string word; stream >> word;) words.push_back(word);
  }
  return words;
}

}  // namespace

absl::StatusOr<std::vector<std::string>> catalogue_texts(const std::filesystem::path& file) {
  BOOKSTORE_ASSIGN_OR_RETURN(const std::string bytes, base::read_file(file));
  const auto table = catalogue::open_table(bytes, {});
  if (!table.ok())
    return absl::InvalidArgumentError(absl::StrCat(file.string(), ": ", table.status().message()));
  std::vector<std::string> texts;
  for (;;) {
    BOOKSTORE_ASSIGN_OR_RETURN(const auto record, (*table)->next());
    if (!record) break;
    if (const auto* row = std::get_if<catalogue::BookRow>(&record->content)) {
      const catalogue::Book& book = row->book;
      texts.push_back(suggestions::book_text({.id = book.id,
                                              .title = book.title,
                                              .authors = book.authors,
                                              .subjects = book.subjects,
                                              .description = book.description}));
    }
  }
  if (texts.empty()) return absl::InvalidArgumentError(file.string() + " has no books");
  return texts;
}

std::vector<std::string> mixed_texts(const std::vector<std::string>& from, size_t count,
                                     size_t tokens_min, size_t tokens_max,
                                     const std::function<size_t(const std::string&)>& count_tokens,
                                     base::Random& random) {
  const std::vector<std::string> words = words_of(from);
  std::vector<std::string> texts(count);
  for (std::string& text : texts) {
    const size_t target_tokens = tokens_min + random.below(tokens_max - tokens_min + 1);
    size_t tokens = 0;
    for (size_t at = random.below(words.size());; at = (at + 1) % words.size()) {
      const size_t word_tokens = count_tokens(words[at]);
      if (tokens + word_tokens > target_tokens) break;
      absl::StrAppend(&text, text.empty() ? "" : " ", words[at]);
      tokens += word_tokens;
    }
  }
  return texts;
}

std::vector<std::string> word_runs(const std::vector<std::string>& from, size_t count, size_t words,
                                   base::Random& random) {
  const std::vector<std::string> all = words_of(from);
  std::vector<std::string> runs(count);
  for (std::string& run : runs) {
    const size_t first = random.below(all.size());
    for (size_t i = 0; i < words; ++i) {
      absl::StrAppend(&run, i == 0 ? "" : " ", all[(first + i) % all.size()]);
    }
  }
  return runs;
}

}  // namespace bookstore::bench

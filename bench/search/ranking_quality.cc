#include "bench/search/ranking_quality.h"

#include <algorithm>
#include <cmath>
#include <utility>

#include "absl/strings/str_cat.h"
#include "base/text/utf8.h"
#include "ids/ids.h"
#include "learning/list_metrics.h"

namespace bookstore::bench {
namespace {

constexpr int kRelevantGradeMin = 2;  // Lowest grade that counts towards recall.

double gain(int grade) {
  return std::exp2(grade) - 1;
}

int grade_of(const LabelledQuery& query, const std::string& book) {
  const auto found = query.grades.find(book);
  return found == query.grades.end() ? 0 : found->second;
}

bool is_utf8_text(std::string_view text) {
  while (!text.empty()) {
    const base::utf8::CodePoint next = base::utf8::decode_first(text);
    if (!next.valid || next.value == 0) return false;
    text.remove_prefix(next.size);
  }
  return true;
}

// Parses "bk_1=3 bk_2=1" or "none". Returns false for any other input.
bool read_grades(std::string_view text, std::map<std::string, int>& grades) {
  if (text == "none") return true;
  while (!text.empty()) {
    const std::string_view item = text.substr(0, text.find(' '));
    const size_t equals = item.find('=');
    if (!ids::valid_book_id(item.substr(0, equals)) || equals + 2 != item.size()) return false;
    const char grade = item.back();
    if (grade < '1' || grade > '3') return false;
    grades[std::string(item.substr(0, equals))] = grade - '0';
    text.remove_prefix(std::min(text.size(), item.size() + 1));
  }
  return !grades.empty();
}

}  // namespace

absl::StatusOr<std::vector<LabelledQuery>> read_queries(std::string_view text) {
  text = base::without_byte_order_mark(text);
  std::vector<LabelledQuery> queries;
  for (size_t number = 1; !text.empty(); ++number) {
    std::string_view line = text.substr(0, text.find('\n'));
    text.remove_prefix(std::min(text.size(), line.size() + 1));
    if (line.ends_with('\r')) line.remove_suffix(1);
    if (line.empty() || line.front() == '#') continue;
    const size_t first = line.find('\t'), second = line.find('\t', first + 1);
    LabelledQuery query{.line = number};
    if (first == std::string_view::npos || second == std::string_view::npos ||
        !read_grades(line.substr(second + 1), query.grades)) {
      return absl::InvalidArgumentError(
          absl::StrCat("line ", number,
                       ": expected kind, query and 'book=grade …' or 'none', separated by tabs; a "
                       "grade is 1, 2 or 3"));
    }
    query.kind = line.substr(0, first);
    query.text = line.substr(first + 1, second - first - 1);
    if (query.text.empty() || !is_utf8_text(query.text))
      return absl::InvalidArgumentError(
          absl::StrCat("line ", number, ": the query must be UTF-8 text and not empty"));
    queries.push_back(std::move(query));
  }
  if (queries.empty()) return absl::InvalidArgumentError("the file has no queries");
  return queries;
}

absl::Status check_graded_books(const std::vector<LabelledQuery>& queries,
                                const std::set<std::string>& book_ids) {
  for (const LabelledQuery& query : queries) {
    for (const auto& [book, grade] : query.grades) {
      if (book_ids.contains(book)) continue;
      return absl::InvalidArgumentError(absl::StrCat("line ", query.line, ": book ", book,
                                                     " is not in the catalogue; correct the id, or "
                                                     "pass --queries written for this catalogue"));
    }
  }
  return absl::OkStatus();
}

std::vector<QueryGroup> group_queries(const std::vector<LabelledQuery>& queries) {
  QueryGroup all{"all", {}}, odd{std::string(kTestHalfGroup), {}},
      foreign{std::string(kForeignGroup), {}};
  std::map<std::string, std::vector<size_t>> kinds;
  for (size_t index = 0; index < queries.size(); ++index) {
    if (queries[index].grades.empty()) continue;
    const std::string& kind = queries[index].kind;
    all.members.push_back(index);
    kinds[kind].push_back(index);
    if (kinds[kind].size() % 2 == 1) odd.members.push_back(index);
    if (kind.size() == 2 && kind != "en") foreign.members.push_back(index);
  }
  std::vector<QueryGroup> groups = {all, odd, foreign};
  std::erase_if(groups, [](const QueryGroup& group) { return group.members.empty(); });
  for (const auto& [kind, members] : kinds) groups.push_back({"kind " + kind, members});
  return groups;
}

double ndcg(const LabelledQuery& query, const std::vector<std::string>& results, size_t depth) {
  std::vector<double> ranked, ideal;
  for (const std::string& result : results) ranked.push_back(gain(grade_of(query, result)));
  for (const auto& [book, grade] : query.grades) ideal.push_back(gain(grade));
  return learning::ndcg_of_gains(ranked, std::move(ideal), depth);
}

double recall(const LabelledQuery& query, const std::vector<std::string>& results, size_t depth) {
  size_t relevant = 0, found = 0;
  for (const auto& [book, grade] : query.grades) relevant += grade >= kRelevantGradeMin;
  for (size_t rank = 0; rank < std::min(depth, results.size()); ++rank)
    found += grade_of(query, results[rank]) >= kRelevantGradeMin;
  return relevant == 0 ? 0 : static_cast<double>(found) / static_cast<double>(relevant);
}

}  // namespace bookstore::bench

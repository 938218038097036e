#include "matrix.h"

#include <gtest/gtest.h>

#include <cstdlib>
#include <fstream>
#include <set>
#include <sstream>

#include "tests/harness/assert_ok.h"

namespace bookstore::faults {
namespace {

std::string read(const std::string& file) {
  std::ifstream in(BOOKSTORE_SOURCE_DIR "/" + file);
  std::stringstream text;
  text << in.rdbuf();
  return text.str();
}

std::vector<Cell> matrix() {
  const auto cells = read_matrix(read("tests/faults/matrix.txt"));
  EXPECT_OK(cells);
  return cells.value_or(std::vector<Cell>());
}

TEST(MatrixFile, ListsEveryFaultOfEveryComponentOnce) {
  std::set<std::string> components, names;
  for (const Cell& cell : matrix()) {
    components.insert(cell.component);
    EXPECT_TRUE(names.insert(cell.name()).second) << cell.name();
  }
  EXPECT_EQ(names.size(), components.size() * std::size(kFaults));
  EXPECT_EQ(components.size(), 11u);
}

TEST(MatrixFile, RejectsMissingColumnAndUnknownFault) {
  EXPECT_FALSE(read_matrix("fraud  down  202  completed  completed").ok());
  EXPECT_FALSE(read_matrix("fraud  typo  202  completed  completed  call_failed").ok());
  const auto cells =
      read_matrix("# a comment\n\nfraud   down  202  completed  none  call_failed peer=x");
  ASSERT_OK(cells);
  EXPECT_EQ(cells->at(0).log, "call_failed peer=x");
}

TEST(MatrixFile, SliceHasOneCellPerComponent) {
  const std::vector<Cell> cells = matrix();
  std::set<std::string> components, names;
  for (const char* seed : {"a", "b", "c", "d"}) {
    for (const Cell& cell : slice(cells, seed)) names.insert(cell.name());
  }
  for (const Cell& cell : slice(cells, "a")) components.insert(cell.component);
  EXPECT_EQ(components.size(), slice(cells, "a").size());
  EXPECT_GT(names.size(), components.size()) << "different seeds must select different cells";
}

TEST(MatrixFile, EveryLogEventIsDocumented) {
  const std::string page = read("docs/failure-model.md");
  const std::string events = page.substr(page.find("| Event | What it means"));
  for (const Cell& cell : matrix()) {
    const std::string event = cell.log.substr(0, cell.log.find(' '));
    if (event != "-") {
      EXPECT_NE(events.find("`" + event + "`"), events.npos) << event;
    }
  }
}

// With BOOKSTORE_REWRITE_DOCS=1, this test rewrites the table in the page. Review the diff.
TEST(MatrixFile, DocumentedTableIsCurrent) {
  const std::string file = "docs/failure-model.md";
  const std::string page = read(file), begin = "<!-- faults -->\n", end = "<!-- /faults -->";
  const size_t from = page.find(begin), to = page.find(end);
  ASSERT_TRUE(from != page.npos && to != page.npos) << file << " lacks the <!-- faults --> markers";
  const std::string expected =
      page.substr(0, from + begin.size()) + render_matrix(matrix()) + page.substr(to);
  if (std::getenv("BOOKSTORE_REWRITE_DOCS") != nullptr && expected != page) {
    std::ofstream(BOOKSTORE_SOURCE_DIR "/" + file) << expected;
    return;
  }
  EXPECT_EQ(page, expected) << "run fault_parts_test with BOOKSTORE_REWRITE_DOCS=1";
}

}  // namespace
}  // namespace bookstore::faults

// Checks that the documentation is consistent with the code.
#include <gtest/gtest.h>

#include <cstdlib>
#include <filesystem>
#include <fstream>
#include <regex>
#include <sstream>
#include <string>
#include <vector>

#include "base/file.h"
#include "orders/state.h"
#include "tests/harness/assert_ok.h"

namespace bookstore {
namespace {

const std::filesystem::path kRoot = BOOKSTORE_SOURCE_DIR;

std::string read(const std::filesystem::path& path) {
  const auto text = base::read_file(kRoot / path);
  EXPECT_OK(text);
  return text.value_or("");
}

// Returns `page` with the text between the order-states markers replaced by `drawing`, or "" if the
// markers are missing.
std::string with_diagram(const std::string& page, const std::string& diagram) {
  const std::string begin = "<!-- order-states -->\n", end = "<!-- /order-states -->";
  const size_t from = page.find(begin), to = page.find(end);
  if (from == std::string::npos || to == std::string::npos || to < from) return "";
  return page.substr(0, from + begin.size()) + diagram + page.substr(to);
}

// Run with BOOKSTORE_REWRITE_DOCS=1 to regenerate the diagram from the transition table, then
// review the diff.
TEST(Docs, StateDiagramMatchesTransitionTable) {
  const std::string page = read("docs/architecture.md");
  const std::string updated = with_diagram(page, "```mermaid\n" + orders::mermaid() + "```\n");
  ASSERT_NE(updated, "") << "docs/architecture.md has no order-states markers";
  if (std::getenv("BOOKSTORE_REWRITE_DOCS") != nullptr && updated != page) {
    std::ofstream(kRoot / "docs/architecture.md") << updated;
    return;
  }
  EXPECT_EQ(page, updated) << "run docs_test with BOOKSTORE_REWRITE_DOCS=1";
}

// Returns the pages that describe the current tree. ADRs and the changelog are historical records
// that may name old files, so they are excluded.
std::vector<std::string> pages() {
  std::vector<std::string> all = {"README.md", "CONTRIBUTING.md", "THIRD_PARTY.md", "src/README.md",
                                  "tests/README.md"};
  for (const std::string folder : {"docs/", "docs/deploy/", "docs/runbook/"}) {
    for (const auto& entry : std::filesystem::directory_iterator(kRoot / folder)) {
      if (entry.path().extension() == ".md")
        all.push_back(folder + entry.path().filename().string());
    }
  }
  return all;
}

TEST(Docs, PagesForUsersCiteNoCommitsOrInternalGoals) {
  // A hash has a digit and a letter. Longer strings than 12, except whole hashes, are example ids.
  const std::regex internal_pattern(
      R"(\b((?=[a-f]*\d)(?=\d*[a-f])([0-9a-f]{7,12}|[0-9a-f]{40})|[Gg]oals?|[Ii]ssue #?\d+)\b)");
  for (const std::string& page : pages()) {
    if (page != "README.md" && !page.starts_with("docs/")) continue;
    const std::string text = read(page);
    std::smatch match;
    EXPECT_FALSE(std::regex_search(text, match, internal_pattern)) << page << ": " << match.str();
  }
}

TEST(Docs, AdrIndexListsAllButSupersededRecords) {
  const std::string index = read("docs/adr/README.md");
  for (const auto& entry : std::filesystem::directory_iterator(kRoot / "docs/adr")) {
    const std::string name = entry.path().filename();
    if (name == "README.md") continue;
    const bool superseded = read(entry.path()).find("Superseded by") != std::string::npos;
    const bool listed = index.find(name) != std::string::npos;
    EXPECT_NE(listed, superseded) << name;
  }
}

TEST(Docs, ReferencedFilesExist) {
  const std::regex path_pattern(
      "`((?:src|apps|db|data|docs|proto|tests|cmake|tools)/[A-Za-z0-9_./]+)`");
  for (const std::string& page : pages()) {
    const std::string text = read(page);
    for (std::sregex_iterator it(text.begin(), text.end(), path_pattern), end; it != end; ++it) {
      const std::filesystem::path path = (*it)[1].str();
      EXPECT_TRUE(std::filesystem::exists(kRoot / path) ||
                  std::filesystem::exists((kRoot / path).string() + ".cc"))
          << page << " references missing file " << path;
    }
  }
}

// Checks references of the form "`src/shop/orders/state.cc`: `is_legal_transition(`".
TEST(Docs, QuotedCodeExistsInItsFile) {
  const std::regex quote_pattern("`(src/[a-z0-9_/.]+)`: `([^`]+)`");
  size_t quotes = 0;
  for (const std::string& page : pages()) {
    const std::string text = read(page);
    for (std::sregex_iterator it(text.begin(), text.end(), quote_pattern), end; it != end; ++it) {
      ++quotes;
      EXPECT_NE(read((*it)[1].str()).find((*it)[2].str()), std::string::npos)
          << page << " quotes " << (*it)[1] << ": " << (*it)[2];
    }
  }
  EXPECT_GT(quotes, 0u);
}

TEST(Docs, RelativeLinksResolve) {
  std::vector<std::filesystem::path> all = {"CHANGELOG.md", "SECURITY.md"};
  for (const std::string& page : pages()) all.emplace_back(page);
  for (const char* folder : {"docs/adr", "src", "tests/models", "tests/sim"}) {
    for (const auto& entry : std::filesystem::recursive_directory_iterator(kRoot / folder)) {
      if (entry.path().extension() == ".md") all.push_back(entry.path());
    }
  }
  const std::regex link_pattern(R"(\]\(([^:#)]+)[#)])");
  for (const std::filesystem::path& page : all) {
    const std::string text = read(page);
    for (std::sregex_iterator it(text.begin(), text.end(), link_pattern), end; it != end; ++it) {
      EXPECT_TRUE(std::filesystem::exists((kRoot / page).parent_path() / (*it)[1].str()))
          << page << " links to " << (*it)[1];
    }
  }
}

// Operators look up log events in the table in docs/failure-model.md, so each event listed there
// must exist in the source code.
TEST(Docs, DocumentedLogEventsExist) {
  std::string sources;
  for (const char* folder : {"apps", "src"}) {
    for (const auto& entry : std::filesystem::recursive_directory_iterator(kRoot / folder)) {
      const std::string name = entry.path().filename();
      if (name.ends_with(".cc") && !name.ends_with("_test.cc")) sources += read(entry.path());
    }
  }
  const std::string page = read("docs/failure-model.md");
  const size_t from = page.find("| Event | What it means");
  ASSERT_NE(from, std::string::npos);
  std::istringstream table(page.substr(from, page.find("\n\n", from) - from));
  const std::regex event_pattern("`([a-z_]+)`");
  size_t events = 0;
  for (std::string row; std::getline(table, row);) {
    const std::string cell = row.substr(0, row.find(" | "));
    for (std::sregex_iterator it(cell.begin(), cell.end(), event_pattern), end; it != end; ++it) {
      ++events;
      EXPECT_NE(sources.find("\"" + (*it)[1].str() + "\""), std::string::npos) << (*it)[1];
    }
  }
  EXPECT_GT(events, 20u);
}

// Source files cite the rules in docs/protocol.md by their stable numbers.
TEST(Docs, CitedProtocolRulesExist) {
  const std::string rules = read("docs/protocol.md");
  const std::regex cited_pattern("protocol\\.md ([A-Z][0-9]+)");
  for (const char* folder : {"src", "apps", "tests", "bench"}) {
    for (const auto& entry : std::filesystem::recursive_directory_iterator(kRoot / folder)) {
      const std::string extension = entry.path().extension();
      if (extension != ".h" && extension != ".cc" && extension != ".md") continue;
      const std::string text = read(entry.path());
      if (text.find("protocol.md") == std::string::npos) continue;
      for (std::sregex_iterator it(text.begin(), text.end(), cited_pattern), end; it != end; ++it) {
        EXPECT_NE(rules.find("**" + (*it)[1].str() + "**"), std::string::npos)
            << entry.path() << " cites " << (*it)[1];
      }
    }
  }
}

}  // namespace
}  // namespace bookstore

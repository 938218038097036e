// Runs etcd-io/raft's test scripts against src/lib/raft. The scripts are not part of this
// repository, and the test is skipped if they are absent.
#include <sstream>

#include "gtest/gtest.h"
#include "tests/conformance/raft/report.h"
#include "tests/conformance/raft/runner.h"

namespace bookstore::raft_conformance {
namespace {

TEST(Conformance, AllEtcdScriptsPass) {
  const auto folder = default_folder(BOOKSTORE_SOURCE_DIR);
  if (!std::filesystem::exists(folder)) {
    GTEST_SKIP() << "set BOOKSTORE_RAFT_CONFORMANCE to a folder with the test scripts of "
                    "https://github.com/etcd-io/raft; see tests/README.md#outside-data";
  }
  const Results results = run_folder(folder);
  std::ostringstream table;
  print_table(results, table);
  EXPECT_TRUE(results.all_passed()) << table.str();
}

TEST(Conformance, MissingFolderYieldsNoResults) {
  EXPECT_TRUE(run_folder("/nonexistent/etcd-raft").files.empty());
}

}  // namespace
}  // namespace bookstore::raft_conformance

// Tests `backup`, `restore` and the platform key check with real PostgreSQL servers.
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <csignal>
#include <fstream>

#include "base/file.h"
#include "base/status.h"
#include "catalogue/files/import_file.h"
#include "cli/cli.h"
#include "cli/recovery/backup_command.h"
#include "cli/recovery/restore.h"
#include "keys/platform_key.h"
#include "platform/postgres/database_checks.h"
#include "platform/postgres/temporary_database.h"
#include "platform/state/endpoints.h"
#include "platform/state/executor_folders.h"
#include "platform/state/original_folder.h"
#include "postgres/connect.h"
#include "tests/fakes/postgres/test_database.h"
#include "tests/harness/assert_ok.h"

namespace bookstore::cli {
namespace {

namespace fs = std::filesystem;
using ::testing::HasSubstr;

// One completed order whose transaction id is far above those of a new server.
constexpr char kCompletedOrder[] =
    "INSERT INTO orders.orders (order_id, state, revision, attempt, lease_until, "
    "tax_included, tax_country, delivery_days_min, delivery_days_max,"
    " key_hash, fingerprint, customer_name, customer_email, customer_key, billing_address,"
    " shipping_class, currency, total_minor, response_body, completed_transaction) "
    "VALUES ('ord_' || repeat('0', 26), 'completed', 1, 1, now(), true, 'DE', 0, 0, sha256(''),"
    " sha256(''), 'Ada', 'ada@example.org', '', '{a,b,c,d,e,f}', 'standard', 'EUR', 940, '', 1e9)";

class BackupTest : public testing::Test {
 protected:
  void SetUp() override {
    if (!postgres::TestDatabase::available()) GTEST_SKIP() << postgres::TestDatabase::kSkipReason;
    setenv("BOOKSTORE_ROOT", BOOKSTORE_SOURCE_DIR, 1);
    fs::create_directories(root_);
    fs::permissions(root_, fs::perms(0755));
    live_.emplace();
    ASSERT_OK(keys::create_key_file(key_));
    const std::string check_value = keys::key_check_value(*keys::load_platform_key_file(key_));
    value(url(), "SELECT orders.remember_key_check('" + check_value + "') AS value");
    value(url(), kCompletedOrder);
    const std::string books = *base::read_file(BOOKSTORE_SOURCE_DIR "/data/catalogue.csv");
    ASSERT_OK(catalogue::import_text(books, live_->pool(), context_.clock));
  }
  ~BackupTest() override { fs::remove_all(root_); }

  const std::string& url() const { return live_->conninfo(); }
  std::string value(const std::string& database, const std::string& sql) {
    const auto rows = (*context_.connect(database))->query({sql}, {}, context_.deadline());
    EXPECT_OK(rows);
    return rows.ok() && !rows->empty() ? std::string(rows->row_or_die().raw("value")) : "";
  }
  std::string restored_value(const std::string& sql) {
    std::string result;
    EXPECT_OK(platform::with_embedded_postgres(state_, {}, stop_, [&](const auto& server) {
      result = value(server.shop_url(), sql);
      return absl::OkStatus();
    }));
    return result;
  }

  void add_member(const std::string& name, const std::string& identity) const {
    fs::create_directories(state_.path() / name);
    std::ofstream(state_.path() / name / "wal-0000000000000001.log") << "header";
    std::ofstream(state_.path() / name / "identity") << "cluster=" << identity;
  }

  // These return the error message, or "".
  std::string back_up(bool quick = true) {
    const BackupOptions options{.folder = backup_, .database = url(), .quick = quick};
    return base::str(run_backup(options, context_).status().message());
  }
  std::string restore(RestoreOptions options, bool take_over = true) {
    options.take_over = take_over;
    options.state = state_.path();
    if (options.key.empty()) options.key = key_;
    return base::str(run_restore(options, context_).status().message());
  }
  std::string ensure_key(bool reset) {
    return base::str(
        platform::ensure_platform_key(state_, url(), reset, console_, stop_).message());
  }

  static constexpr char kClosure[] = "SELECT closed_code AS value FROM executor.cluster";
  const fs::path root_ = fs::temp_directory_path() / ("backup_test." + std::to_string(getpid()));
  const fs::path backup_ = root_ / "backups" / "first", key_ = root_ / "key";
  const platform::StateDir state_{root_ / "state"};
  platform::StopSignal stop_;
  terminal::Console console_{stdout};
  const BackupContext context_{console_, stop_};
  std::optional<postgres::TestDatabase> live_;
};

TEST_F(BackupTest, RestoreIntoEmptyFolderGivesShopThatWaitsForReconcile) {
  ASSERT_EQ(back_up(/*quick=*/false), "");
  EXPECT_EQ(fs::status(backup_).permissions(), fs::perms(0700));
  EXPECT_THAT(back_up(), HasSubstr("already exists"));
  ASSERT_EQ(restore({.backup = backup_}), "");
  EXPECT_EQ(*base::read_file(state_.key_file()), *base::read_file(key_));
  EXPECT_OK(platform::check_original_folder(state_, "", false));
  EXPECT_EQ(restored_value("SELECT concat_ws('/', phase, closed_code, completed_transaction) AS "
                           "value FROM executor.cluster, orders.orders"),
            "none/restored/1");
}

TEST_F(BackupTest, RestoreWithAnOldKeyFileWarnsAboutItsRetiredVersions) {
  value(url(),
        "INSERT INTO operators.audit_entry (actor, action, target, result) "
        "VALUES ('user:root', 'keys.retire', 'version 1, 2', 'ok')");
  ASSERT_EQ(back_up(), "");
  testing::internal::CaptureStdout();
  EXPECT_EQ(restore({.backup = backup_}), "");
  EXPECT_THAT(testing::internal::GetCapturedStdout(),
              HasSubstr("retired versions are valid again: 1. "));
}

TEST_F(BackupTest, ReplaceKeepsLinkedDatabaseAndClosesCheckoutIfLogsSurvive) {
  ASSERT_EQ(back_up(), "");
  fs::create_directories(root_ / "live" / "data");
  fs::create_directories(state_.path() / "executor-2");
  std::ofstream(state_.path() / "executor-2" / "wal-0000000000000001.log").close();
  fs::create_directory_symlink(root_ / "live", state_.database());
  EXPECT_THAT(restore({.backup = backup_}), HasSubstr("already has a database"));
  ASSERT_EQ(restore({.backup = backup_, .replace = true}), "");
  EXPECT_TRUE(fs::is_empty(root_ / "live" / "data"));
  EXPECT_EQ(restored_value(kClosure), "restored");
}

TEST_F(BackupTest, ReplaceMovesLogsOfAnotherShopAside) {
  value(url(), "UPDATE executor.cluster SET id = '00000000000000aa-1', phase = 'active'");
  ASSERT_EQ(back_up(), "");
  const fs::path member = state_.path() / "executor";
  fs::create_directories(member);
  std::ofstream(member / "wal-0000000000000001.log").close();
  std::ofstream(member / "identity") << "cluster=00000000000000bb-1 member=1";
  EXPECT_THAT(restore({.backup = backup_}), HasSubstr("another shop's executor logs"));
  ASSERT_EQ(restore({.backup = backup_, .replace = true}), "");
  EXPECT_FALSE(fs::exists(member));
  EXPECT_EQ(restored_value("SELECT closed_code || left(id, 16) AS value FROM executor.cluster"),
            "restored00000000000000aa");
}

TEST_F(BackupTest, ReplacedLogsOfThisShopAreMovedBackAndCloseCheckout) {
  value(url(), "UPDATE executor.cluster SET id = '00000000000000aa-1', phase = 'active'");
  add_member("executor", "00000000000000bb-1 log=intact");
  add_member("executor.replaced-1", "00000000000000aa-1 log=intact");
  ASSERT_EQ(restore({.database = url(), .replace = true}), "");
  EXPECT_EQ(platform::find_executor_folders(state_).at(0).cluster_id, "00000000000000aa-1");
  EXPECT_FALSE(fs::exists(state_.path() / "executor.replaced-1"));
  EXPECT_EQ(value(url(), kClosure), "restored");
}

TEST_F(BackupTest, NewClusterIgnoresOnlyMembersThatNeverHadALog) {
  add_member("executor", "00000000000000aa-1 log=lost");
  const fs::path snapshot = state_.path() / "executor" / "snapshot-1";
  ASSERT_OK(base::write_file(snapshot, ""));
  EXPECT_THAT(restore({.database = url(), .new_cluster = true}), HasSubstr("has executor logs"));
  fs::remove(snapshot);
  EXPECT_EQ(restore({.database = url(), .new_cluster = true}), "");
}

TEST_F(BackupTest, ExecutorLogsPreventUseOfEmptyDatabaseAndCreationOfKey) {
  const postgres::TestDatabase empty(/*migrated=*/false);
  const auto check = [&](const std::string& database) {
    return platform::check_external_shop(state_, database, context_.clock, context_.deadline());
  };
  EXPECT_OK(check(empty.conninfo()));
  add_member("executor-2", "00000000000000aa-1 log=intact");
  EXPECT_OK(check(url()));
  EXPECT_TRUE(absl::IsFailedPrecondition(check(empty.conninfo())));
  EXPECT_FALSE(
      platform::ensure_platform_key(state_, empty.conninfo(), false, console_, stop_).ok());
  EXPECT_FALSE(fs::exists(state_.key_file()));
}

TEST_F(BackupTest, RestoreChangesNothingWithWrongKeyNewerSchemaOrDamagedArchive) {
  ASSERT_EQ(back_up(), "");
  ASSERT_OK(keys::create_key_file(root_ / "other"));
  EXPECT_THAT(restore({.backup = backup_, .key = root_ / "other"}), HasSubstr("is not the key"));
  BackupManifest newer = *open_backup(backup_, stop_);
  ++newer.contents.schema_version;
  ASSERT_OK(base::write_file(backup_ / kBackupManifest, json::write(manifest_json(newer))));
  EXPECT_THAT(restore({.backup = backup_}), HasSubstr("a newer version"));
  fs::resize_file(backup_ / kBackupArchive, 1'000);
  EXPECT_THAT(restore({.backup = backup_}), HasSubstr("is damaged"));
  EXPECT_FALSE(fs::exists(state_.path()));
}

TEST_F(BackupTest, BackupWithOtherSchemaFilesIsRefusedButItsCatalogueIsExported) {
  ASSERT_EQ(back_up(), "");
  json::Object manifest = manifest_json(*open_backup(backup_, stop_));
  manifest["schema_checksums"] = "other";
  for (const bool recorded : {true, false}) {
    if (!recorded) manifest.erase("schema_checksums");
    ASSERT_OK(base::write_file(backup_ / kBackupManifest, json::write(manifest)));
    EXPECT_THAT(restore({.backup = backup_}), HasSubstr("books.csv --backup " + backup_.string()));
  }
  EXPECT_FALSE(fs::exists(state_.path()));
  const fs::path file = root_ / "books.csv";
  const char* const arguments[] = {"bookstore", "export", file.c_str(), "--backup",
                                   backup_.c_str()};
  ASSERT_EQ(cli::run(std::size(arguments), arguments), 0);
  EXPECT_THAT(base::read_file(file).value(), HasSubstr("bk_0340"));
}

TEST_F(BackupTest, DatabaseWithOtherSchemaFilesIsRefusedUnchanged) {
  value(url(), "UPDATE schema_migration SET checksum = 'other' WHERE version = 2");
  EXPECT_THAT(back_up(), HasSubstr("other schema files"));
  EXPECT_THAT(restore({.database = url()}), HasSubstr("other schema files"));
  for (const auto check : {platform::check_embedded_shop, platform::check_external_shop})
    EXPECT_THAT(check(state_, url(), context_.clock, context_.deadline()).ToString(),
                HasSubstr("other schema files"));
  EXPECT_EQ(value(url(), kClosure), "");
  EXPECT_FALSE(fs::exists(state_.path()));
}

TEST_F(BackupTest, InterruptedBackupLeavesNothing) {
  raise(SIGINT);
  EXPECT_THAT(back_up(), HasSubstr("interrupted"));
  EXPECT_TRUE(fs::is_empty(backup_.parent_path()));
}

TEST_F(BackupTest, FailedExternalRestoreBlocksUpAndCanBeRepeated) {
  ASSERT_EQ(back_up(), "");
  EXPECT_THAT(restore({.backup = backup_, .database = url()}), HasSubstr("is not empty"));
  const postgres::TestDatabase empty(/*migrated=*/false);
  const RestoreOptions options{.backup = backup_, .database = empty.conninfo()};
  fs::create_directories(state_.endpoints());  // makes a step after the load fail
  EXPECT_THAT(restore(options), HasSubstr("did not finish"));
  EXPECT_FALSE(platform::check_original_folder(state_, empty.conninfo(), false).ok());
  fs::remove(state_.endpoints());
  ASSERT_EQ(restore(options), "");
  EXPECT_EQ(value(empty.conninfo(), kClosure), "restored");
}

TEST_F(BackupTest, RestoreWithoutBackupAdoptsDatabaseAndResetsTimeline) {
  ASSERT_OK(state_.create());
  std::ofstream(state_.path() / "database-1.timeline") << "00000009";
  ASSERT_EQ(restore({.database = url()}), "");
  EXPECT_EQ(value(url(), kClosure), "restored");
  EXPECT_EQ(platform::read_endpoints(state_.endpoints())->database, url());
  EXPECT_FALSE(fs::exists(state_.path() / "database-1.timeline"));
}

TEST_F(BackupTest, RestoreIsADrillWithoutARepositoryUntilItTakesOver) {
  ASSERT_OK(state_.create());
  std::ofstream(state_.config_file()) << "backup-repository = '/original'\n";
  EXPECT_THAT(restore({.database = url(), .target = {.time_ms = 1}}),
              HasSubstr("not a repository"));
  ASSERT_EQ(restore({.database = url()}, /*take_over=*/false), "");
  EXPECT_EQ(value(url(), kClosure), "drill");
  EXPECT_THAT(*base::read_file(state_.config_file()), testing::Not(HasSubstr("/original")));
  ASSERT_EQ(restore({.database = url()}), "");
  EXPECT_EQ(value(url(), kClosure), "restored");
}

TEST_F(BackupTest, MissingOrWrongKeyIsRefusedUntilReset) {
  ASSERT_OK(state_.create());
  EXPECT_THAT(ensure_key(false), HasSubstr(state_.key_file().string() + " is missing"));
  EXPECT_FALSE(fs::exists(state_.key_file()));
  EXPECT_EQ(ensure_key(true), "");
  EXPECT_EQ(ensure_key(false), "");
  fs::rename(key_, state_.key_file());
  EXPECT_THAT(ensure_key(false), HasSubstr("is not the key of this database"));
}

TEST(BackupManifestText, MissingFieldIsReportedAsDamage) {
  const BackupManifest manifest{.snapshot_time = "t", .contents = {.orders = {{"completed", 2}}}};
  json::Object document = manifest_json(manifest);
  EXPECT_EQ(*parse_manifest(json::write(document)), manifest);
  document.erase("key_check");
  EXPECT_TRUE(absl::IsDataLoss(parse_manifest(json::write(document)).status()));
}

TEST(SplitPassword, RemovesPasswordAndQuotesOtherValues) {
  const auto split = postgres::split_password("postgresql://o%27hara:secret@db/shop");
  EXPECT_EQ(split.password, "secret");
  EXPECT_EQ(split.conninfo, R"(user='o\'hara' dbname='shop' host='db')");
}

}  // namespace
}  // namespace bookstore::cli

#include "platform/backup/contents.h"

#include <gtest/gtest.h>

namespace bookstore::platform {
namespace {

constexpr base::DurationMs kTestIntervalMs = 10'000;

// The base backup needs segment FE, and the server is writing segment 102.
BackupObservation observe_wal(const std::vector<std::string>& names) {
  const BaseBackup backup{
      .started_ms = 100, .finished_ms = 200, .first = {1, 0xFE}, .last = {1, 0xFE}};
  std::vector<WalFile> files;
  files.reserve(names.size());
  for (const std::string& name : names) files.push_back({name, 9'000});
  return {.backup = backup,
          .has_files = true,
          .chain = follow_wal(backup, files),
          .written = {1, 0x102},
          .now_ms = 9'000};
}

BackupAssessment assess_wal(const BackupObservation& seen) {
  return assess_backup(seen, {{0xFE, 300}, {0xFF, 400}, {0x100, 500}, {0x102, 900}},
                       kTestIntervalMs);
}

constexpr char kWalFE[] = "0000000100000000000000FE-ab.zst";
constexpr char kWalFF[] = "0000000100000000000000FF-ab.zst";
constexpr char kWal100[] = "000000010000000100000000-ab.zst";

TEST(BackupContents, PointIsTheTimeOfTheWalAndNotOfItsUpload) {
  const BackupAssessment found = assess_wal(observe_wal({kWalFE, kWalFF, kWal100}));
  EXPECT_EQ(found.recoverable_ms, 500);
  EXPECT_EQ(found.problem, BackupProblem::kNone);
  EXPECT_FALSE(found.base_backup_due);
}

TEST(BackupContents, MissingOrDroppedSegmentEndsThePointAndNeedsABaseBackup) {
  BackupObservation dropped = observe_wal({kWalFE});
  dropped.archived = parse_wal_segment(kWalFF);
  for (const auto& seen :
       {dropped, observe_wal({kWalFE, "0000000100000000000000FF.partial-ab.zst", kWal100})}) {
    EXPECT_EQ(assess_wal(seen).recoverable_ms, 300);
    EXPECT_EQ(assess_wal(seen).problem, BackupProblem::kGap);
    EXPECT_TRUE(assess_wal(seen).base_backup_due);
  }
}

TEST(BackupContents, IncompleteBackupOrNewTimelineHasNoPoint) {
  BackupObservation without_files = observe_wal({kWalFE});
  without_files.has_files = false;
  BackupObservation promoted = observe_wal({kWalFE, "00000002.history"});
  promoted.written.timeline = 2;
  for (const auto& seen : {without_files, promoted, observe_wal({kWalFF}), BackupObservation{}}) {
    EXPECT_EQ(assess_wal(seen).recoverable_ms, std::nullopt);
    EXPECT_TRUE(assess_wal(seen).base_backup_due);
  }
}

TEST(BackupContents, ServerBehindItsRepositoryTakesNoBackup) {
  for (const char* foreign : {"00000002.history", "000000010000000100000003-ab.zst"}) {
    const BackupAssessment found = assess_wal(observe_wal({kWalFE, foreign}));
    EXPECT_EQ(found.problem, BackupProblem::kSuperseded);
    EXPECT_FALSE(found.base_backup_due);
  }
}

TEST(BackupContents, BaseBackupIsDueAfterTheInterval) {
  BackupObservation seen = observe_wal({kWalFE});
  seen.now_ms = 200 + kTestIntervalMs;
  EXPECT_TRUE(assess_wal(seen).base_backup_due);
}

TEST(BackupContents, WrongPassphraseIsRecognisedWhateverBytesItYields) {
  for (const std::string bytes : {"\xff\x01", "\\u0001\\u001f", "\\\"\\\\"}) {
    const auto info = parse_repository_info(
        R"([{"archive":[],"backup":[],"db":[],"repo":[{"status":{"code":99,"message":)"
        R"("[FormatError] unable to load '/r/backup.info' at line 1: )" +
        bytes + R"("}}]}])");
    EXPECT_TRUE(absl::IsUnauthenticated(info.status())) << info.status();
  }
}

TEST(BackupContents, UntrustedCertificateIsNotDamage) {
  const auto info = parse_repository_info(
      R"([{"archive":[],"backup":[],"db":[],"repo":[{"status":{"code":99,"message":)"
      R"("[CryptoError] unable to verify certificate presented by 'localhost:443'"}}]}])");
  EXPECT_TRUE(absl::IsUnavailable(info.status())) << info.status();
}

TEST(BackupContents, ErrorOmitsTheRequestHeaders) {
  EXPECT_EQ(summarise_pgbackrest_error("P00  ERROR: [039]: HTTP 403:\n  *** Request Headers ***"),
            "[039]: HTTP 403");
}

}  // namespace
}  // namespace bookstore::platform

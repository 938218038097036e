#include "order_executor/storage/wal.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "absl/strings/str_cat.h"
#include "base/status.h"
#include "tests/fakes/order_executor/simulated_disk.h"
#include "tests/harness/assert_ok.h"

namespace bookstore::order_executor {
namespace {

using testing::HasSubstr;

// Small segments, so that a few batches cause a roll.
const Wal::Options kSmallSegments{.segment_size = 1'024};

struct Opened {
  absl::StatusOr<std::unique_ptr<Wal>> wal = absl::UnknownError("not opened");
  Wal::Recovered recovered;
  std::vector<LogEntry> entries;
};

Opened open_wal(Disk& disk, Wal::Options options = kSmallSegments) {
  Opened opened;
  opened.wal = Wal::open(
      disk, std::move(options), [&](const LogEntry& entry) { opened.entries.push_back(entry); },
      opened.recovered);
  return opened;
}

std::vector<LogEntry> entries_from(uint64_t first, size_t count, size_t size = 40) {
  std::vector<LogEntry> entries;
  for (uint64_t index = first; index < first + count; ++index) {
    entries.push_back({1, index, absl::StrCat("entry ", index, std::string(size, 'x'))});
  }
  return entries;
}

// Returns the name of the last segment and the offset at which its data ends.
std::pair<std::string, size_t> tail_of(SimulatedDisk& disk) {
  std::string name;
  const auto names = disk.list();
  for (const std::string& candidate : *names) {
    if (segment_number(candidate)) name = candidate;
  }
  const std::string contents = disk.contents(name);
  return {name, contents.find_last_not_of('\0') + 1};
}

TEST(Wal, NewLogIsEmptyAndReplaysAppendedEntries) {
  SimulatedDisk disk(1);
  {
    Opened first = open_wal(disk);
    ASSERT_OK(first.wal);
    EXPECT_TRUE(first.entries.empty());
    ASSERT_OK((*first.wal)->append(HardState{1, 1, 0}, entries_from(1, 3)));
    ASSERT_OK((*first.wal)->append(std::nullopt, entries_from(4, 60)));
    EXPECT_GT((*first.wal)->counters().segments, 1u);
  }
  disk.power_loss();
  const Opened second = open_wal(disk);
  ASSERT_OK(second.wal);
  EXPECT_EQ(second.entries, entries_from(1, 63));
  EXPECT_EQ(second.recovered.hard_state, (HardState{1, 1, 0}));
  EXPECT_EQ(second.recovered.last_index, 63u);
  EXPECT_TRUE(second.recovered.notes.empty());
}

// The main durability guarantee: after a crash at any operation, all entries that append()
// confirmed are recovered in order, and no entry is recovered that was never appended.
TEST(Wal, CrashAtAnyPointLosesNoConfirmedEntry) {
  uint64_t crashes = 0;
  uint64_t kept_unconfirmed = 0;
  for (uint64_t crash_at = 0; crash_at < 60; ++crash_at) {
    for (uint64_t seed = 0; seed < 12; ++seed) {
      SimulatedDisk disk(seed);
      base::SeededRandom random(seed);
      uint64_t confirmed = 0;
      uint64_t term = 0;
      std::vector<LogEntry> appended;  // Entries appended or recovered by the previous run.
      disk.crash_after(crash_at);
      for (int run = 0; run < 4; ++run) {
        Opened opened = open_wal(disk);
        if (opened.wal.ok()) {
          ASSERT_GE(opened.entries.size(), confirmed)
              << "crash at " << crash_at << " seed " << seed;
          ASSERT_LE(opened.entries.size(), appended.size());
          appended.resize(opened.entries.size());
          ASSERT_EQ(opened.entries, appended) << "crash at " << crash_at << " seed " << seed;
          ASSERT_GE(opened.recovered.hard_state.term, term);
          kept_unconfirmed += opened.entries.size() - confirmed;
          // The caller may act on replayed entries, so they count as confirmed from now on.
          confirmed = opened.entries.size();
          const uint64_t next_term = opened.recovered.hard_state.term + 1;
          if ((*opened.wal)->append(HardState{next_term, 1, 0}, {}).ok()) term = next_term;
          for (int batch = 0; batch < 6; ++batch) {
            auto entries = entries_from(appended.size() + 1, 1 + random.below(5));
            for (LogEntry& entry : entries) entry.term = next_term;
            appended.insert(appended.end(), entries.begin(), entries.end());
            if (!(*opened.wal)->append(std::nullopt, entries).ok()) break;
            confirmed = appended.size();
          }
        } else {
          ASSERT_TRUE(disk.crashed()) << opened.wal.status();
        }
        crashes += disk.crashed() ? 1 : 0;
        disk.power_loss();
        disk.crash_after(random.below(60));
      }
    }
  }
  EXPECT_GT(crashes, 1'000u);
  EXPECT_GT(kept_unconfirmed, 0u);
}

TEST(Wal, FailedSyncFailsAllLaterAppends) {
  SimulatedDisk disk(3);
  Opened opened = open_wal(disk);
  ASSERT_OK((*opened.wal)->append(std::nullopt, entries_from(1, 2)));
  disk.fail_next_sync();
  const absl::Status failed = (*opened.wal)->append(std::nullopt, entries_from(3, 1));
  EXPECT_FALSE(failed.ok());
  const uint64_t operations = disk.operations();
  EXPECT_EQ((*opened.wal)->append(std::nullopt, entries_from(4, 1)), failed);
  EXPECT_EQ(disk.operations(), operations) << "the log accessed the disk after a failure";
}

// After a failed fsync the kernel marks the pages clean. A restarted process reads them from the
// page cache and acts on them, so recovery must make them durable before a power loss.
TEST(Wal, EntriesReplayedAfterFailedSyncSurvivePowerLoss) {
  uint64_t read_back = 0;
  for (uint64_t seed = 0; seed < 50; ++seed) {
    SimulatedDisk disk(seed);
    {
      Opened opened = open_wal(disk);
      ASSERT_OK((*opened.wal)->append(std::nullopt, entries_from(1, 2)));
      disk.fail_next_sync();
      ASSERT_FALSE((*opened.wal)->append(std::nullopt, entries_from(3, 5)).ok());
    }
    const Opened restarted = open_wal(disk);  // Process restart; the page cache survives.
    ASSERT_OK(restarted.wal);
    read_back += restarted.entries.size();
    disk.power_loss();
    const Opened afterwards = open_wal(disk);
    ASSERT_OK(afterwards.wal);
    EXPECT_EQ(afterwards.entries, restarted.entries) << "seed " << seed;
  }
  EXPECT_EQ(read_back, 50u * 7);
}

TEST(Wal, FullDiskFailsAppendWithoutDataLoss) {
  SimulatedDisk disk(4);
  Opened opened = open_wal(disk);
  ASSERT_OK((*opened.wal)->append(std::nullopt, entries_from(1, 2)));
  disk.set_full(true);
  EXPECT_EQ((*opened.wal)->append(std::nullopt, entries_from(3, 1)).code(),
            absl::StatusCode::kResourceExhausted);
  disk.set_full(false);
  EXPECT_EQ(open_wal(disk).entries, entries_from(1, 2));
}

TEST(Wal, CorruptionBeforeLaterBatchFailsRecoveryWithoutTruncating) {
  SimulatedDisk disk(5);
  {
    Opened opened = open_wal(disk, {.segment_size = 8'192});
    for (uint64_t i = 1; i <= 5; ++i) {
      ASSERT_OK((*opened.wal)->append(std::nullopt, entries_from(i, 1)));
    }
  }
  const auto [name, end] = tail_of(disk);
  const size_t last_batch = kBatchHeaderSize + kRecordHeaderSize + 7 + 40 + kTrailerSize;
  for (size_t at = 0; at + last_batch < end; ++at) {
    disk.flip_bit(name, at);
    const std::string before = disk.contents(name);
    const Opened opened = open_wal(disk, {.segment_size = 8'192});
    ASSERT_EQ(opened.wal.status().code(), absl::StatusCode::kDataLoss) << "byte " << at;
    EXPECT_THAT(base::str(opened.wal.status().message()), HasSubstr("damaged"));
    ASSERT_EQ(disk.contents(name), before) << "recovery modified a corrupt log";
    disk.flip_bit(name, at);
  }
  EXPECT_OK(open_wal(disk, {.segment_size = 8'192}).wal);
}

TEST(Wal, CorruptionInEarlierSegmentFailsRecovery) {
  SimulatedDisk disk(6);
  {
    Opened opened = open_wal(disk);
    ASSERT_OK((*opened.wal)->append(std::nullopt, entries_from(1, 30)));
    ASSERT_EQ((*opened.wal)->counters().segments, 2u);
  }
  disk.flip_bit(segment_name(1), kSegmentHeaderSize + kBatchHeaderSize + 30);
  EXPECT_EQ(open_wal(disk).wal.status().code(), absl::StatusCode::kDataLoss);
}

TEST(Wal, MissingSegmentIsNamedInError) {
  SimulatedDisk disk(7);
  {
    Opened opened = open_wal(disk);
    for (int i = 0; i < 3; ++i) {
      ASSERT_OK((*opened.wal)->append(std::nullopt, entries_from(1 + 30 * i, 30)));
    }
  }
  ASSERT_OK(disk.remove(segment_name(2)));
  const Opened opened = open_wal(disk);
  EXPECT_EQ(opened.wal.status().code(), absl::StatusCode::kDataLoss);
  EXPECT_THAT(base::str(opened.wal.status().message()), HasSubstr(segment_name(2)));
}

// The batch's last byte is alone in its tear unit. It is part of a checksum, so it would be zero by
// chance once in 256 times.
TEST(Wal, BatchMissingLastByteIsTornForAnyChecksum) {
  constexpr size_t kAround =
      kSegmentHeaderSize + kBatchHeaderSize + kRecordHeaderSize + kTrailerSize;
  constexpr size_t kPayload = 2 * kTearUnit + 1 - kAround % kTearUnit;
  constexpr size_t kEnd = kAround + kPayload;
  static_assert(kEnd % kTearUnit == 1);
  for (int i = 0; i < 3'000; ++i) {
    SimulatedDisk disk(i);
    std::string payload = absl::StrCat("order ", i);
    payload.resize(kPayload, 'x');
    ASSERT_OK((*open_wal(disk).wal)->append(std::nullopt, {{1, 1, payload}}));
    auto file = disk.open(segment_name(1));
    ASSERT_OK((*file)->write(kEnd - 1, std::string(1, '\0')));
    ASSERT_OK((*file)->sync());
    const Opened opened = open_wal(disk);
    ASSERT_OK(opened.wal);
    ASSERT_TRUE(opened.entries.empty()) << i;
    ASSERT_EQ(opened.recovered.suspect_copies, 0u) << i;
  }
}

TEST(Wal, RecoveryTruncatesTornTailAndAllowsAppends) {
  SimulatedDisk disk(8);
  {
    Opened opened = open_wal(disk);
    ASSERT_OK((*opened.wal)->append(std::nullopt, entries_from(1, 2)));
    ASSERT_OK((*opened.wal)->append(std::nullopt, entries_from(3, 2)));
  }
  const auto [name, end] = tail_of(disk);
  auto file = disk.open(name);
  ASSERT_OK((*file)->write(end - kTrailerSize, std::string(kTrailerSize, '\0')));
  ASSERT_OK((*file)->sync());
  {
    Opened opened = open_wal(disk);
    ASSERT_OK(opened.wal);
    EXPECT_EQ(opened.entries, entries_from(1, 2));
    ASSERT_EQ(opened.recovered.notes.size(), 1u);
    EXPECT_THAT(opened.recovered.notes[0], HasSubstr("never acknowledged"));
    EXPECT_EQ(disk.list()->size(), 1u) << "a torn batch needs no copy";
    ASSERT_OK((*opened.wal)->append(std::nullopt, entries_from(3, 1)));
  }
  EXPECT_EQ(open_wal(disk).entries, entries_from(1, 3));
}

TEST(Wal, RecoveryTruncatesCorruptLastBatchAndKeepsCopy) {
  SimulatedDisk disk(9);
  {
    Opened opened = open_wal(disk);
    ASSERT_OK((*opened.wal)->append(std::nullopt, entries_from(1, 2)));
    ASSERT_OK((*opened.wal)->append(std::nullopt, entries_from(3, 2)));
  }
  const auto [name, end] = tail_of(disk);
  disk.flip_bit(name, end - kTrailerSize - 5);
  const Opened opened = open_wal(disk);
  ASSERT_OK(opened.wal);
  EXPECT_EQ(opened.entries, entries_from(1, 2));
  ASSERT_EQ(opened.recovered.notes.size(), 1u);
  EXPECT_THAT(opened.recovered.notes[0], HasSubstr("a copy is in"));
  bool copied = false;
  const auto files = disk.list();
  for (const std::string& file : *files) {
    if (file.find(".cut-") == std::string::npos) continue;
    copied = true;
    EXPECT_THAT(disk.contents(file), HasSubstr("entry 3"));
  }
  EXPECT_TRUE(copied);
  EXPECT_EQ(opened.recovered.suspect_copies, 1u);
  EXPECT_EQ(open_wal(disk).recovered.suspect_copies, 1u)
      << "a later recovery must count the copy too";
}

}  // namespace
}  // namespace bookstore::order_executor

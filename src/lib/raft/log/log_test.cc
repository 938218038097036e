#include "raft/log/log.h"

#include "gmock/gmock.h"
#include "gtest/gtest.h"
#include "raft/log/memory_storage.h"

namespace bookstore::raft {
namespace {

using ::testing::ElementsAre;
using ::testing::SizeIs;

std::vector<Entry> entries_from(Index first, const std::vector<Term>& terms) {
  std::vector<Entry> entries;
  entries.reserve(terms.size());
  for (const Term term : terms) {
    entries.push_back({term, first + entries.size(), EntryKind::kNormal, Payload("12345678")});
  }
  return entries;
}

std::vector<Index> indexes(const std::vector<Entry>& entries) {
  std::vector<Index> found;
  found.reserve(entries.size());
  for (const Entry& entry : entries) found.push_back(entry.index);
  return found;
}

// A log with three durable and three unstable entries.
class LogTest : public ::testing::Test {
 protected:
  LogTest() {
    storage_.append(entries_from(1, {1, 1, 1}));
    log_ = std::make_unique<Log>(storage_, kNoLimit);
    log_->append(entries_from(4, {1, 2, 2}));
  }
  std::vector<Index> read(Index from, Index to, uint64_t max_bytes) {
    std::vector<Entry> out;
    EXPECT_TRUE(log_->read(from, to, max_bytes, &out));
    return indexes(out);
  }

  static constexpr uint64_t kEntryBytes = 32;  // entry_bytes() of an entry with an 8-byte payload.
  MemoryStorage storage_;
  std::unique_ptr<Log> log_;
};

TEST_F(LogTest, ReadSpansStorageAndUnstableEntries) {
  EXPECT_THAT(read(1, 7, kNoLimit), ElementsAre(1, 2, 3, 4, 5, 6));
  EXPECT_THAT(read(3, 5, kNoLimit), ElementsAre(3, 4));
  EXPECT_EQ(log_->last_id(), (EntryId{2, 6}));
}

TEST_F(LogTest, TailIsBoundedAndIncludesUnstableEntries) {
  log_->commit_to(4);
  const LogTail tail = log_->tail(4);
  EXPECT_EQ(tail.first_index, 3u);
  EXPECT_THAT(tail.terms, ElementsAre(1, 1, 2, 2));
  EXPECT_EQ(tail.committed, 4u);
  EXPECT_THAT(log_->tail(100).terms, SizeIs(6));
}

TEST_F(LogTest, ReadRespectsSizeLimitButReturnsAtLeastOneEntry) {
  EXPECT_THAT(read(1, 7, 0), ElementsAre(1));
  EXPECT_THAT(read(5, 7, 1), ElementsAre(5));
  EXPECT_THAT(read(1, 7, 3 * kEntryBytes), ElementsAre(1, 2, 3));
  EXPECT_THAT(read(1, 7, 3 * kEntryBytes + 1), ElementsAre(1, 2, 3))
      << "the fourth entry does not fit";
  EXPECT_THAT(read(1, 7, 5 * kEntryBytes), ElementsAre(1, 2, 3, 4, 5));
}

TEST_F(LogTest, MaybeAppendKeepsMatchingEntriesAndTruncatesConflicts) {
  EXPECT_EQ(log_->maybe_append({1, 4}, entries_from(5, {2}), 3), 5u)
      << "the entry is already present";
  EXPECT_EQ(log_->last_index(), 6u);
  EXPECT_EQ(log_->committed(), 3u);
  EXPECT_EQ(log_->maybe_append({1, 4}, entries_from(5, {3}), 9), 5u);
  EXPECT_EQ(log_->last_id(), (EntryId{3, 5}));
  EXPECT_EQ(log_->committed(), 5u) << "capped at the last entry of the request";
  EXPECT_EQ(log_->maybe_append({2, 4}, {}, 9), std::nullopt);
}

TEST_F(LogTest, MaybeCommitRequiresEntryOfGivenTerm) {
  EXPECT_FALSE(log_->maybe_commit(4, 2));
  EXPECT_TRUE(log_->maybe_commit(5, 2));
  EXPECT_EQ(log_->committed(), 5u);
  EXPECT_FALSE(log_->maybe_commit(5, 2)) << "already committed";
}

TEST_F(LogTest, FindConflictByTermSkipsWholeTerms) {
  EXPECT_EQ(log_->find_conflict_by_term(6, 1), (EntryId{1, 4}));
  EXPECT_EQ(log_->find_conflict_by_term(6, 2), (EntryId{2, 6}));
  EXPECT_EQ(log_->find_conflict_by_term(6, 0), (EntryId{0, 0}));
}

TEST_F(LogTest, StableToIgnoresOverwrittenEntries) {
  log_->unstable().accept();
  EXPECT_TRUE(log_->maybe_append({1, 4}, entries_from(5, {3}), 0).has_value());
  log_->unstable().stable_to({2, 6});
  log_->unstable().stable_to({2, 5});
  EXPECT_EQ(log_->unstable().offset(), 4u);
  log_->unstable().stable_to({1, 4});
  EXPECT_EQ(log_->unstable().offset(), 5u);
}

TEST_F(LogTest, LimitsBytesBeingApplied) {
  Log log(storage_, 2 * kEntryBytes);
  log.commit_to(3);
  std::vector<Entry> first;
  log.next_committed(true, &first);
  EXPECT_THAT(first, SizeIs(2));
  log.accept_applying(2, entries_bytes(first), true);
  EXPECT_FALSE(log.has_next_committed(true)) << "paused until entries are applied";
  log.applied_to(2, entries_bytes(first));
  std::vector<Entry> second;
  log.next_committed(true, &second);
  EXPECT_THAT(indexes(second), ElementsAre(3));
}

TEST_F(LogTest, RestoreReplacesAllEntries) {
  log_->restore(std::make_shared<Snapshot>(Snapshot{{5, 20}, {}, {}}));
  EXPECT_EQ(log_->first_index(), 21u);
  EXPECT_EQ(log_->tail(4).first_index, 21u);
  EXPECT_THAT(log_->tail(4).terms, SizeIs(0));
  EXPECT_EQ(log_->last_id(), (EntryId{5, 20}));
  EXPECT_FALSE(log_->has_next_committed(true));
  std::vector<Entry> out;
  EXPECT_FALSE(log_->read(20, 21, kNoLimit, &out));
}

TEST_F(LogTest, CompactionKeepsOnlyTermOfLastCompactedEntry) {
  log_->commit_to(3);
  ASSERT_TRUE(storage_.compact(2));
  EXPECT_FALSE(storage_.compact(2));
  EXPECT_EQ(log_->first_index(), 3u);
  EXPECT_EQ(log_->term(2), 1u) << "needed to match the next append";
  EXPECT_EQ(log_->term(1), std::nullopt);
}

TEST_F(LogTest, AbortsOnConflictWithCommittedEntryOrCommitBeyondEnd) {
  log_->commit_to(5);
  EXPECT_DEATH((void)log_->maybe_append({1, 4}, entries_from(5, {9}), 5),
               "conflicts with a committed");
  EXPECT_DEATH(log_->commit_to(7), "corrupt, truncated or lost");
}

}  // namespace
}  // namespace bookstore::raft

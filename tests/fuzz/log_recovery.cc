// Fuzzes log recovery, through Wal and through RaftStorage, with a segment of arbitrary bytes.
// Recovery may fail, but if it succeeds, a second recovery must give the same result.
#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

#include "expect.h"
#include "order_executor/storage/raft_storage.h"
#include "tests/fakes/order_executor/simulated_disk.h"

namespace {

using namespace bookstore::order_executor;

void fill(Disk& disk, std::string_view bytes) {
  auto file = disk.create(segment_name(1));
  FUZZ_EXPECT(file.ok());
  FUZZ_EXPECT((*file)->write(0, bytes).ok() && (*file)->sync().ok() && disk.sync_directory().ok());
}

void recover_wal(std::string_view bytes) {
  SimulatedDisk disk(1);
  fill(disk, bytes);
  const auto open = [&](std::vector<LogEntry>& entries) {
    Wal::Recovered recovered;
    Wal::Options options;
    options.segment_size = 4'096;
    return Wal::open(
        disk, options, [&](const LogEntry& entry) { entries.push_back(entry); }, recovered);
  };
  std::vector<LogEntry> first;
  if (!open(first).ok()) return;
  std::vector<LogEntry> second;
  FUZZ_EXPECT(open(second).ok());
  FUZZ_EXPECT(first == second);
}

void recover_raft_storage(std::string_view bytes) {
  SimulatedDisk disk(1);
  fill(disk, bytes);
  // With a stored term, damage leads to log repair instead of an error.
  FUZZ_EXPECT(HardStateStore::open(disk).value()->save({.term = 1}).ok());
  std::vector<std::string> notes;
  const auto log = RaftStorage::open(disk, {.segment_size = 4'096, .retained_entries = 10}, notes);
  if (!log.ok()) return;
  const auto last = (*log)->storage().last_index();
  const auto again =
      RaftStorage::open(disk, {.segment_size = 4'096, .retained_entries = 10}, notes);
  FUZZ_EXPECT(again.ok());
  FUZZ_EXPECT((*again)->storage().last_index() == last);
}

}  // namespace

extern "C" int LLVMFuzzerTestOneInput(const uint8_t* data, size_t size) {
  const std::string_view bytes(reinterpret_cast<const char*>(data), size);
  recover_wal(bytes);
  recover_raft_storage(bytes);
  return 0;
}

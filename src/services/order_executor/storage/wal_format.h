#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

namespace bookstore::order_executor {

// The on-disk format of a WAL segment. Integers are little-endian.
//   segment = segment header, consecutive batches, then zeros or end of file
//   batch   = batch header record, body records, trailer record
//   body    = hard state, restart and entry records, in the order in which they take effect
//   record  = length u32, type u8, term u64, index u64, checksum u64, payload[length]
// An entry with an existing index overwrites that entry and all later ones. A restart record
// replaces the whole log by the already durable snapshot with its term and index.
//
// The checksum is XXH3-64 of the first four fields and the payload, seeded with the previous
// record's checksum, which chains the records. Segment and batch headers also store the previous
// checksum, so they can be validated independently, even after a corrupt region.

enum class RecordType : uint8_t {
  kBatchHeader = 0xB1,
  kEntry = 0xE1,
  kConfChange = 0xE2,  // Raft configuration changes (raft::EntryKind).
  kConfChangeV2 = 0xE3,
  kRestart = 0x51,
  kHardState = 0xA1,
  kTrailer = 0x71,
};

struct Record {
  RecordType type = RecordType::kEntry;
  uint64_t term = 0;
  uint64_t index = 0;
  std::string_view payload;
};

inline constexpr size_t kRecordHeaderSize = 4 + 1 + 8 + 8 + 8;
inline constexpr size_t kSegmentHeaderSize = 8 + 4 + 8 + 8 + 8 + 8 + 8;
// Bytes; append_record() CHECKs it.
inline constexpr uint64_t kPayloadMax = 16 << 20;

struct SegmentHeader {
  uint64_t number = 0;
  uint64_t last_index = 0;  // Last entry of the preceding segments.
  uint64_t last_term = 0;
  uint64_t chain = 0;  // Checksum of the preceding record.
};

// The number and file size of a segment. Both are 0 if they are unknown.
struct SegmentExtent {
  uint64_t number = 0;
  uint64_t size = 0;
  friend bool operator==(const SegmentExtent&, const SegmentExtent&) = default;
};

// Describes a batch and the durable log before it.
struct BatchHeader {
  uint64_t last_synced_index = 0;
  uint32_t body_size = 0;  // Bytes between the batch header and the trailer.
  // Number of all-zero units (kTearUnit) in the batch; below 2^24. Segments start zero-filled, so
  // finding more proves that part of the batch never reached the disk and that it was never
  // acknowledged.
  uint32_t zero_units = 0;
  uint32_t attempt = 0;  // Varies the checksums until `zero_units` is exact; below 2^8.
  uint64_t chain = 0;    // Checksum of the preceding record.
};

// Convert between a segment number and its file name. segment_number() returns nullopt for other
// names.
std::string segment_name(uint64_t number);
std::optional<uint64_t> segment_number(std::string_view name);

std::string encode_segment_header(const SegmentHeader& header);
std::optional<SegmentHeader> decode_segment_header(std::string_view bytes);

// Appends `record` to `out`. Returns its checksum, which is the `chain` of the next record.
uint64_t append_record(const Record& record, uint64_t chain, std::string& out);

// A decoded record. Its payload points into the input.
struct ReadRecord {
  Record record;
  uint64_t checksum = 0;
  size_t size = 0;  // Bytes of header and payload.
};
// Decodes the record at the start of `bytes`. Returns nullopt if it is incomplete or if its
// checksum, seeded with `chain`, does not match.
std::optional<ReadRecord> read_record(std::string_view bytes, uint64_t chain);

std::string encode_batch_header(const BatchHeader& header);
std::optional<BatchHeader> decode_batch_header(std::string_view payload);
// A decoded batch header record.
struct ReadBatchHeader {
  BatchHeader header;
  uint64_t checksum = 0;
  size_t size = 0;
};
// Decodes the batch header at the start of `bytes` and validates it against the chain value that it
// stores. Returns nullopt if it is invalid.
std::optional<ReadBatchHeader> read_batch_header(std::string_view bytes);

inline constexpr size_t kBatchHeaderSize = kRecordHeaderSize + 8 + 8 + 8;
inline constexpr size_t kTrailerSize = kRecordHeaderSize;

bool all_zeros(std::string_view bytes);

// The assumed granularity of torn writes, in bytes. Data that never reached the disk reads as whole
// units of zeros.
inline constexpr size_t kTearUnit = 64;
// Counts the tear units whose part of `bytes` is all zeros. `offset` is the position of `bytes` in
// the segment.
uint32_t zero_units(uint64_t offset, std::string_view bytes);

bool is_entry(RecordType type);

}  // namespace bookstore::order_executor

#include "platform/backup/contents.h"

#include <algorithm>
#include <charconv>
#include <map>

#include "absl/strings/ascii.h"
#include "absl/strings/match.h"
#include "absl/strings/numbers.h"
#include "json/field.h"

namespace bookstore::platform {
namespace {

constexpr json::Limits kPgBackRestJson{.max_bytes = kPgBackRestOutputBytesMax,
                                       .round_large_numbers = true};
constexpr int64_t kJsonIntegerMax = int64_t{1} << 53;
constexpr uint64_t kSegmentsPerWalFolder = (uint64_t{1} << 32) / kWalSegmentBytes;

// The status codes of `info`.
enum InfoCode { kInfoOk = 0, kInfoNoStanza = 1, kInfoNoBackup = 2, kInfoNoIndex = 3 };

// Returns the number in the eight hex digits at `offset`.
std::optional<uint32_t> wal_name_part(std::string_view name, size_t offset) {
  if (name.size() < offset + 8) return std::nullopt;
  uint32_t value = 0;
  const char* const end = name.data() + offset + 8;
  if (std::from_chars(name.data() + offset, end, value, 16).ptr != end) return std::nullopt;
  return value;
}

absl::Status info_status(int64_t code, const std::string& message) {
  if (code == kInfoOk || code == kInfoNoBackup) return absl::OkStatus();
  if (code == kInfoNoStanza) return absl::NotFoundError("there is no repository at this location");
  // TLS failures are also of the type CryptoError.
  if (absl::StrContains(message, "certificate ") || absl::StrContains(message, "TLS ") ||
      (code != kInfoNoIndex && !absl::StrContains(message, "unable to load")))
    return absl::UnavailableError(summarise_pgbackrest_error(message));
  // A wrong passphrase yields random bytes, like a damaged file. backup.info is read first.
  const bool garbled = message.starts_with("[FormatError]") || message.starts_with("[CryptoError]");
  if (garbled && absl::StrContains(message, "/backup.info"))
    return absl::UnauthenticatedError(
        "the passphrase is wrong, or both copies of backup.info are damaged");
  if (code == kInfoNoIndex || garbled || message.starts_with("[FileMissingError]") ||
      message.starts_with("[ChecksumError]"))
    return absl::DataLossError("it is damaged: backup.info or archive.info is missing or invalid");
  return absl::UnavailableError(summarise_pgbackrest_error(message));
}

BaseBackup read_base_backup(json::Field field) {
  const auto segment = [](const json::Field& name) {
    const std::optional<WalSegment> parsed = parse_wal_segment(name.text());
    if (!parsed) name.fail("must be a WAL segment");
    return parsed.value_or(WalSegment{});
  };
  const auto number = [](const json::Field& value) { return value.integer(0, kJsonIntegerMax); };
  return {.label = field["label"].text(),
          .started_ms = number(field["timestamp"]["start"]) * 1'000,
          .finished_ms = number(field["timestamp"]["stop"]) * 1'000,
          .first = segment(field["archive"]["start"]),
          .last = segment(field["archive"]["stop"]),
          .database_bytes = static_cast<uint64_t>(number(field["info"]["size"])),
          .stored_bytes = static_cast<uint64_t>(number(field["info"]["repository"]["delta"]))};
}

// The JSON parser rounds numbers above 2^53.
std::string last_system_id(std::string_view text) {
  constexpr std::string_view kKey = "\"system-id\":";
  const size_t key = text.rfind(kKey);
  if (key == text.npos) return "";
  text.remove_prefix(key + kKey.size());
  return std::string(text.substr(0, text.find_first_not_of("0123456789")));
}

std::string printable_ascii(std::string_view text) {
  std::string result(text);
  std::erase_if(result, [](char c) { return !absl::ascii_isprint(c) && c != '\n'; });
  return result;
}

}  // namespace

std::optional<WalSegment> parse_wal_segment(std::string_view name) {
  const auto timeline = wal_name_part(name, 0), high = wal_name_part(name, 8),
             low = wal_name_part(name, 16);
  if (!timeline || !high || !low || (name.size() > 24 && name[24] != '-')) return std::nullopt;
  return WalSegment{*timeline, *high * kSegmentsPerWalFolder + *low};
}

std::string summarise_pgbackrest_error(std::string_view output) {
  if (const size_t error = output.find("ERROR: "); error != output.npos)
    output.remove_prefix(error + 7);
  std::string text = printable_ascii(output.substr(0, 400));
  // The rest is advice on pgBackRest's own options, HTTP headers, or decrypted bytes.
  for (const char* const end : {"HINT:", "***", " at line ", "\nP00"})
    text.resize(std::min(text.size(), text.find(end)));
  std::ranges::replace(text, '\n', ' ');
  absl::RemoveExtraAsciiWhitespace(&text);
  if (text.ends_with(':')) text.pop_back();
  return text;
}

absl::StatusOr<RepositoryInfo> parse_repository_info(std::string_view text) {
  absl::Status reported = absl::UnavailableError("pgBackRest listed no repository");
  const auto read = [&](const json::Field& root) {
    RepositoryInfo info{.system_id = last_system_id(text)};
    for (json::Field stanza : root.elements()) {
      for (json::Field repo : stanza["repo"].elements())
        reported =
            info_status(repo["status"]["code"].integer(0, 999), repo["status"]["message"].text());
      for (json::Field db : stanza["db"].elements())
        if (!absl::SimpleAtoi(db["version"].text(), &info.postgres_version))
          db.fail("must have a major version");
      for (json::Field archive : stanza["archive"].elements())
        info.archive_id = archive["id"].text();
      for (const json::Field& backup : stanza["backup"].elements())
        info.backups.push_back(read_base_backup(backup));
    }
    return info;
  };
  // With a wrong passphrase, the message quotes random bytes.
  auto info = json::read_fields(printable_ascii(text), kPgBackRestJson, read, "pgBackRest's info");
  if (info.ok() && !reported.ok()) return reported;
  return info;
}

absl::StatusOr<std::vector<WalFile>> parse_repository_listing(std::string_view text) {
  const auto read = [](const json::Field& root) {
    std::vector<WalFile> files;
    for (json::Field entry : root.members()) {
      WalFile file{.name = entry.key()};
      if (entry["size"].present()) {
        file.stored_ms = entry["time"].integer(0, kJsonIntegerMax) * 1'000;
        file.bytes = static_cast<uint64_t>(entry["size"].integer(0, kJsonIntegerMax));
        if (file.bytes == 0 || file.name.ends_with(".tmp")) continue;
      }
      files.push_back(std::move(file));
    }
    return files;
  };
  return json::read_fields(text, kPgBackRestJson, read, "pgBackRest's listing");
}

WalChain follow_wal(const BaseBackup& backup, const std::vector<WalFile>& files) {
  WalChain chain{.end = backup.first.number, .newest_timeline = backup.first.timeline};
  std::map<uint64_t, base::WallMs> segments;
  for (const WalFile& file : files) {
    chain.newest_timeline =
        std::max(chain.newest_timeline, wal_name_part(file.name, 0).value_or(0));
    const std::optional<WalSegment> segment = parse_wal_segment(file.name);
    if (!segment || segment->timeline != backup.first.timeline) continue;
    segments[segment->number] = file.stored_ms;
    chain.newest = std::max(chain.newest, segment->number);
  }
  for (; segments.contains(chain.end); ++chain.end) chain.stored_ms = segments[chain.end];
  chain.consistent = chain.end > backup.last.number;
  return chain;
}

BackupAssessment assess_backup(const BackupObservation& seen, const WalTimes& times,
                               base::DurationMs interval_ms) {
  const WalChain& chain = seen.chain;
  const bool same_timeline = seen.backup && seen.backup->first.timeline == seen.written.timeline;
  if (chain.newest_timeline > seen.written.timeline ||
      (same_timeline && chain.newest > seen.written.number))
    return {.problem = BackupProblem::kSuperseded};
  if (!same_timeline) return {.base_backup_due = true};
  if (!chain.consistent || !seen.has_files)
    return {.problem = BackupProblem::kGap, .base_backup_due = true};
  // The time of an upload says nothing about the age of its WAL, which may have been queued.
  BackupAssessment result{.recoverable_ms = seen.backup->started_ms};
  if (const auto next = times.lower_bound(chain.end); next != times.begin())
    result.recoverable_ms = std::max(seen.backup->started_ms, std::prev(next)->second);
  // pgBackRest reports a segment that it has dropped as archived.
  if (chain.has_gap() || (seen.archived && seen.archived->number >= chain.end))
    result.problem = BackupProblem::kGap;
  result.base_backup_due = result.problem == BackupProblem::kGap ||
                           std::abs(seen.now_ms - seen.backup->finished_ms) >= interval_ms;
  return result;
}

}  // namespace bookstore::platform

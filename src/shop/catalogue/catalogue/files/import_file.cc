#include "catalogue/files/import_file.h"

#include <cctype>
#include <sstream>
#include <streambuf>

#include "base/status.h"
#include "catalogue/files/file_kind.h"
#include "catalogue/onix/onix_source.h"
#include "catalogue/tables/table_source.h"

namespace bookstore::catalogue {
namespace {

constexpr size_t kTableFileBytesMax = size_t{2} << 30;

// Reads a stream in blocks and exposes the current one, so that the start of a pipe can be examined
// without consuming it.
class BlockBuffer : public std::streambuf {
 public:
  explicit BlockBuffer(std::istream& input) : input_(input) {}

  // Returns the unread part of the current block, which is empty only at the end of the stream.
  std::string_view block() {
    sgetc();
    return {gptr(), egptr()};
  }
  void skip_block() { setg(eback(), egptr(), egptr()); }

 private:
  int_type underflow() override {
    input_.read(block_.data(), static_cast<std::streamsize>(block_.size()));
    setg(block_.data(), block_.data(), block_.data() + input_.gcount());
    return gptr() == egptr() ? traits_type::eof() : traits_type::to_int_type(*gptr());
  }

  std::istream& input_;
  std::string block_ = std::string(64 << 10, '\0');
};

absl::StatusOr<std::string> read_whole_table(BlockBuffer& buffer) {
  std::string bytes;
  for (; !buffer.block().empty(); buffer.skip_block()) {
    bytes += buffer.block();
    if (bytes.size() > kTableFileBytesMax)
      return absl::InvalidArgumentError("is larger than 2 GiB; split it into several files");
  }
  return bytes;
}

}  // namespace

absl::StatusOr<ImportReport> import_file(std::istream& input, uint64_t size_bytes,
                                         const SourceOptions& source_options, postgres::Pool& pool,
                                         const base::Clock& clock, const ImportOptions& options,
                                         const ImportProgress& progress) {
  BlockBuffer buffer(input);
  BOOKSTORE_ASSIGN_OR_RETURN(const FileKind kind, detect_file_kind(buffer.block()));
  if (kind == FileKind::kOnix) {
    if (!source_options.mapping.empty())
      return absl::InvalidArgumentError("is an XML file, which has no columns to map");
    std::istream stream(&buffer);
    BOOKSTORE_ASSIGN_OR_RETURN(const auto source, open_onix(stream, size_bytes, source_options));
    ImportOptions feed_options = options;
    feed_options.supplier_feed = true;
    return import_source(*source, pool, clock, feed_options, progress);
  }
  BOOKSTORE_ASSIGN_OR_RETURN(std::string bytes, read_whole_table(buffer));
  if (input.bad()) return absl::InvalidArgumentError("cannot be read to its end");
  const auto source = open_table(bytes, source_options);
  if (source.ok()) {
    std::string().swap(bytes);
    return import_source(**source, pool, clock, options, progress);
  }
  auto described = describe_table(std::move(bytes), source_options);
  if (!described.ok()) return source.status();
  return ImportReport{.source = *std::move(described),
                      .read_error = base::str(source.status().message())};
}

absl::StatusOr<ImportReport> import_text(std::string bytes, postgres::Pool& pool,
                                         const base::Clock& clock, const ImportOptions& options) {
  std::istringstream input(std::move(bytes));
  BOOKSTORE_ASSIGN_OR_RETURN(ImportReport report, import_file(input, 0, {.now_ms = clock.wall_ms()},
                                                              pool, clock, options));
  if (!report.read_error.empty()) return absl::InvalidArgumentError(report.read_error);
  return report;
}

std::optional<std::string> read_country(std::string text) {
  for (char& letter : text) {
    letter = static_cast<char>(std::toupper(static_cast<unsigned char>(letter)));
    if (letter < 'A' || letter > 'Z') return std::nullopt;
  }
  if (text.size() != 2) return std::nullopt;
  return text == "UK" ? "GB" : text;
}

std::optional<std::pair<std::string, std::string>> read_mapping(const std::string& text) {
  const size_t at = text.rfind('=');
  if (at == std::string::npos || at == 0 || at + 1 == text.size()) return std::nullopt;
  return std::pair(text.substr(0, at), text.substr(at + 1));
}

}  // namespace bookstore::catalogue

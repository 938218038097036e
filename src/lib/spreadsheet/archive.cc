#include "spreadsheet/archive.h"

#include <zip.h>

#include "base/status.h"

namespace bookstore::spreadsheet {
namespace {

absl::Status damaged_archive(const std::string& detail) {
  return absl::InvalidArgumentError("the workbook is damaged or incomplete (" + detail +
                                    "); download or save it again");
}

}  // namespace

Archive::Archive(zip* archive, size_t uncompressed_bytes_max)
    : archive_(archive, &zip_discard), bytes_left_(uncompressed_bytes_max) {}

absl::StatusOr<Archive> Archive::open(std::string_view file, size_t uncompressed_bytes_max) {
  zip_error_t error;
  zip_error_init(&error);
  zip_source_t* source = zip_source_buffer_create(file.data(), file.size(), 0, &error);
  zip_t* archive = source == nullptr ? nullptr : zip_open_from_source(source, ZIP_RDONLY, &error);
  const std::string reason = zip_error_strerror(&error);
  zip_error_fini(&error);
  if (archive != nullptr) return Archive(archive, uncompressed_bytes_max);
  zip_source_free(source);
  return damaged_archive(reason);
}

bool Archive::has(const std::string& part) const {
  return zip_name_locate(archive_.get(), part.c_str(), ZIP_FL_NOCASE) >= 0;
}

absl::Status Archive::read(const std::string& part, std::vector<std::string> names,
                           const std::function<absl::Status(const markup::XmlElement&)>& visit) {
  const std::unique_ptr<zip_file_t, decltype(&zip_fclose)> file(
      zip_fopen(archive_.get(), part.c_str(), ZIP_FL_NOCASE), &zip_fclose);
  if (file == nullptr) return damaged_archive(zip_strerror(archive_.get()));
  markup::XmlReader reader(std::move(names));
  std::string buffer(64 << 10, '\0');
  for (bool last = false; !last;) {
    const zip_int64_t read = zip_fread(file.get(), buffer.data(), buffer.size());
    if (read < 0) return damaged_archive(zip_file_strerror(file.get()));
    const auto size = static_cast<size_t>(read);
    if (size > bytes_left_)
      return absl::InvalidArgumentError(
          "the workbook is too large when decompressed; save it as CSV");
    bytes_left_ -= size;
    last = size == 0;
    if (const absl::Status status = reader.feed({buffer.data(), size}, last); !status.ok())
      return damaged_archive(std::string(status.message()));
    while (const auto element = reader.next()) BOOKSTORE_RETURN_IF_ERROR(visit(*element));
  }
  return absl::OkStatus();
}

}  // namespace bookstore::spreadsheet

#pragma once

#include <cstddef>
#include <functional>
#include <memory>
#include <string>
#include <string_view>
#include <vector>

#include "absl/status/statusor.h"
#include "markup/xml.h"

struct zip;

namespace bookstore::spreadsheet {

// The XML parts of a ZIP archive in memory. All errors are InvalidArgument. Not thread-safe.
class Archive {
 public:
  // `file` must outlive the archive. At most `uncompressed_bytes_max` are extracted in total.
  static absl::StatusOr<Archive> open(std::string_view file, size_t uncompressed_bytes_max);

  bool has(const std::string& part) const;

  // Calls `visit` with each element of `part` that has one of `names`, until it returns an error.
  // Fails if the part is missing, is not well-formed or has a wrong checksum.
  absl::Status read(const std::string& part, std::vector<std::string> names,
                    const std::function<absl::Status(const markup::XmlElement&)>& visit);

 private:
  Archive(zip* archive, size_t uncompressed_bytes_max);

  std::unique_ptr<zip, void (*)(zip*)> archive_;
  size_t bytes_left_;
};

}  // namespace bookstore::spreadsheet

#pragma once

#include <cstddef>
#include <filesystem>
#include <string_view>

#include "absl/status/statusor.h"

namespace bookstore::embedding {

// A read-only memory mapping of a whole file, used for model files. Thread-safe. The file must not
// be truncated while it is mapped; replacing it by rename is safe.
class MappedFile {
 public:
  // Maps the file, which must be a regular file. An error is the errno's status, such as NotFound,
  // and includes the path.
  static absl::StatusOr<MappedFile> open(const std::filesystem::path& path);
  MappedFile(MappedFile&& other) noexcept;
  MappedFile& operator=(MappedFile&&) = delete;
  ~MappedFile();

  std::string_view bytes() const { return {static_cast<const char*>(data_), size_}; }
  // Releases the resident pages. Later accesses read them from the page cache or the disk.
  void release_pages() const;

 private:
  MappedFile(void* data, size_t size) : data_(data), size_(size) {}

  void* data_;  // Null if the file is empty or this object was moved from.
  size_t size_;
};

}  // namespace bookstore::embedding

#pragma once

#include <cstdint>
#include <map>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "absl/status/statusor.h"

namespace bookstore::embedding {

// Parser for model weights in the safetensors format (https://github.com/huggingface/safetensors):
// an 8-byte header length, a JSON header, and a buffer that the tensors cover completely. Points
// into the caller's bytes, which must outlive it. Immutable and thread-safe.
class SafeTensors {
 public:
  struct Tensor {
    std::string dtype;
    std::vector<uint64_t> shape;
    std::string_view bytes;
  };

  // Parses and validates `file`. Returns InvalidArgument unless the header fits in the file and
  // holds only uniquely named tensors and string metadata, all dtypes are known, each byte range
  // matches its shape and dtype, and the ranges cover the buffer without overlaps or gaps.
  static absl::StatusOr<SafeTensors> parse(std::string_view file);

  // Returns nullptr if there is no such tensor.
  const Tensor* find(std::string_view name) const;
  // Returns the values of an F32 tensor. Returns InvalidArgument if it is missing, misaligned, or
  // has another dtype or shape.
  absl::StatusOr<std::span<const float>> floats(std::string_view name,
                                                const std::vector<uint64_t>& shape) const;

  const std::map<std::string, Tensor, std::less<>>& tensors() const { return tensors_; }

 private:
  std::map<std::string, Tensor, std::less<>> tensors_;
};

}  // namespace bookstore::embedding

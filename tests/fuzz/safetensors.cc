// Fuzzes the safetensors parser. A file must be rejected, or its tensors must cover the data buffer
// exactly.
#include "embedding/loading/safetensors.h"

#include <algorithm>
#include <cstdint>
#include <string>

#include "base/bytes.h"
#include "expect.h"

namespace bookstore::embedding {
namespace {

uint64_t item_bytes(const std::string& dtype) {
  if (dtype == "BOOL" || dtype.ends_with('8') || dtype.starts_with("F8_")) return 1;
  if (dtype.ends_with("16")) return 2;
  return dtype.ends_with("32") ? 4 : 8;
}

void check(const SafeTensors& tensors, std::string_view file) {
  uint64_t covered = 8 + base::ByteReader(file).u64();
  for (const auto& [name, tensor] : tensors.tensors()) {
    FUZZ_EXPECT(tensor.bytes.data() >= file.data());
    FUZZ_EXPECT(tensor.bytes.data() + tensor.bytes.size() <= file.data() + file.size());
    // Compares the shape by division, because multiplication could overflow.
    uint64_t left = tensor.bytes.size();
    const bool empty =
        std::find(tensor.shape.begin(), tensor.shape.end(), 0u) != tensor.shape.end();
    if (empty) {
      FUZZ_EXPECT(left == 0);
    } else {
      left /= item_bytes(tensor.dtype);
      for (const uint64_t dimension : tensor.shape) {
        FUZZ_EXPECT(left % dimension == 0);
        left /= dimension;
      }
      FUZZ_EXPECT(left == 1);
    }
    covered += tensor.bytes.size();
    const auto floats = tensors.floats(name, tensor.shape);
    FUZZ_EXPECT(!floats.ok() ||
                (tensor.dtype == "F32" && floats->size_bytes() == tensor.bytes.size()));
  }
  FUZZ_EXPECT(covered == file.size());
}

void read(const std::string& file) {
  const auto tensors = SafeTensors::parse(file);
  if (!tensors.ok()) {
    FUZZ_EXPECT(tensors.status().code() == absl::StatusCode::kInvalidArgument);
    return;
  }
  check(*tensors, file);
  FUZZ_EXPECT(!SafeTensors::parse(file + '\0').ok());
  FUZZ_EXPECT(!SafeTensors::parse(std::string_view(file).substr(0, file.size() - 1)).ok());
}

}  // namespace
}  // namespace bookstore::embedding

// If the first byte is 'f', the rest is a whole file. Otherwise the rest is a header, and the
// length prefix and data buffer are added here, because the fuzzer rarely finds a matching length.
extern "C" int LLVMFuzzerTestOneInput(const uint8_t* data, size_t size) {
  if (size == 0) return 0;
  const std::string_view rest(reinterpret_cast<const char*>(data) + 1, size - 1);
  std::string file(rest);
  if (data[0] != 'f') {
    bookstore::base::ByteWriter length;
    length.u64(rest.size());
    file = length.bytes() + file + std::string(data[0], 'x');
  }
  bookstore::embedding::read(file);
  return 0;
}

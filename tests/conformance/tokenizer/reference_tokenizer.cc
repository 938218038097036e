#include "tests/conformance/tokenizer/reference_tokenizer.h"

#include "base/bytes.h"
#include "base/status.h"

namespace bookstore::conformance {
namespace {

constexpr int kTimeoutSeconds = 120;
constexpr uint32_t kIdsMax = 1 << 20;

uint32_t flags_of(const TokenizerCall& call) {
  uint32_t flags = call.specials == embedding::SpecialTokens::kAsText ? 1 : 0;
  if (!call.options) return flags;
  flags |= 2;
  if (call.options->do_lower_case) flags |= 4;
  if (call.options->strip_accents) flags |= 8;
  if (call.options->tokenize_chinese_chars) flags |= 16;
  return flags;
}

}  // namespace

absl::StatusOr<ReferenceTokenizer> ReferenceTokenizer::start(const std::filesystem::path& python,
                                                             const std::filesystem::path& script,
                                                             const std::filesystem::path& model) {
  BOOKSTORE_ASSIGN_OR_RETURN(
      auto process,
      bench::PeerProcess::start({.command = {python.string(), script.string(), model.string()},
                                 .name = "the reference tokenizer",
                                 .timeout_s = kTimeoutSeconds}));
  return ReferenceTokenizer(std::move(process));
}

absl::Status ReferenceTokenizer::send(const TokenizerCall& call,
                                      const std::vector<std::string>& texts) {
  base::ByteWriter request;
  request.u32(flags_of(call));
  request.u32(static_cast<uint32_t>(call.length_max));
  request.u32(static_cast<uint32_t>(texts.size()));
  for (const std::string& text : texts) {
    request.u32(static_cast<uint32_t>(text.size()));
    request.raw(text);
  }
  return process_.send(request.bytes());
}

absl::Status ReferenceTokenizer::read(void* to, size_t bytes) {
  char* cursor = static_cast<char*>(to);
  while (bytes > 0) {
    BOOKSTORE_ASSIGN_OR_RETURN(const size_t bytes_read, process_.receive(cursor, bytes));
    cursor += bytes_read;
    bytes -= bytes_read;
  }
  return absl::OkStatus();
}

absl::StatusOr<std::vector<std::vector<embedding::TokenId>>> ReferenceTokenizer::receive(
    size_t texts) {
  std::vector<std::vector<embedding::TokenId>> result(texts);
  for (auto& ids : result) {
    uint32_t count = 0;
    BOOKSTORE_RETURN_IF_ERROR(read(&count, sizeof count));
    if (count > kIdsMax)
      return absl::DataLossError("malformed response from the reference tokenizer");
    ids.resize(count);
    BOOKSTORE_RETURN_IF_ERROR(read(ids.data(), count * sizeof(embedding::TokenId)));
  }
  return result;
}

}  // namespace bookstore::conformance

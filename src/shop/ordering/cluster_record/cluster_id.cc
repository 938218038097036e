#include "cluster_record/cluster_id.h"

#include <charconv>

#include "absl/strings/str_cat.h"

namespace bookstore::cluster_record {
namespace {

constexpr size_t kLineageDigits = 16;

}  // namespace

ClusterId ClusterId::create(base::Random& random, int64_t generation) {
  return {absl::StrCat(absl::Hex(random.next(), absl::kZeroPad16)), generation};
}

std::optional<ClusterId> ClusterId::parse(std::string_view text) {
  if (text.find('-') != kLineageDigits) return std::nullopt;
  ClusterId id{std::string(text.substr(0, kLineageDigits))};
  const char* const end = text.data() + text.size();
  const auto parsed = std::from_chars(text.data() + kLineageDigits + 1, end, id.generation);
  if (parsed.ec != std::errc() || parsed.ptr != end) return std::nullopt;
  return id;
}

std::string ClusterId::to_string() const {
  return absl::StrCat(lineage, "-", generation);
}

}  // namespace bookstore::cluster_record

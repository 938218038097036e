#include "fraud_detection/learning/scorer_file.h"

#include "absl/strings/str_cat.h"

namespace bookstore::fraud_detection {
namespace {

constexpr size_t kNameBytesMax = 48;

}  // namespace

bool is_scorer_name(std::string_view text) {
  return !text.empty() && text.size() <= kNameBytesMax &&
         text.find_first_not_of("abcdefghijklmnopqrstuvwxyz0123456789_-.") == text.npos;
}

std::string read_scorer_name(const json::Field& field) {
  std::string name = field.text();
  if (!is_scorer_name(name))
    field.fail("must be 1 to 48 characters from a-z, 0-9, '_', '-' and '.'");
  return name;
}

std::vector<json::Field> read_scorer_array(const json::Field& field, size_t size_max) {
  const json::Array* array = field.value().if_array();
  if (array == nullptr || (!array->empty() && array->size() <= size_max)) return field.elements();
  field.fail(absl::StrCat("must be an array of 1 to ", size_max, " ", field.key()));
  return {};
}

void read_thresholds(json::Field& file, double& review_from, double& reject_from) {
  review_from = file["review_from"].number_between(0, 1);
  reject_from = file["reject_from"].number_between(0, 1);
  if (review_from > reject_from) file["review_from"].fail("must not be above reject_from");
}

}  // namespace bookstore::fraud_detection

#include "suggestions/vectors/model_settings.h"

#include <functional>
#include <numeric>
#include <string>

#include "base/check.h"
#include "base/file.h"
#include "base/status.h"
#include "base/text/utf8.h"
#include "embedding/loading/config_file.h"
#include "embedding/loading/manifest.h"

namespace bookstore::suggestions {
namespace {

constexpr size_t kSettingsBytesMax = 4'096;

// Measured on bench/search/queries.tsv and multilingual.tsv (docs/adr/0080).
constexpr ModelSettings kMultilingualSettings = {
    .thresholds = {.top_min = 0.27, .unknown_query_top_min = 0.31, .hit_min = 0.2},
    .empty_text_weight = 1.5};

ModelSettings override_settings(ModelSettings settings, json::Field file) {
  const auto read = [&file](const char* name, int max, double& setting) {
    const json::Field field = file[name];
    if (!field.present()) return;
    setting = field.number();
    if (setting < 0 || setting > max) field.fail("must be from 0 to " + std::to_string(max));
  };
  read("top_min", 1, settings.thresholds.top_min);
  read("unknown_query_top_min", 1, settings.thresholds.unknown_query_top_min);
  read("hit_min", 1, settings.thresholds.hit_min);
  read("empty_text_weight", 2, settings.empty_text_weight);
  read("unrelated_cosine", 1, settings.unrelated_cosine);
  file.check_no_unknown_fields();
  return settings;
}

}  // namespace

absl::StatusOr<ModelSettings> read_model_settings(const std::filesystem::path& folder,
                                                  std::string_view revision) {
  ModelSettings settings;
  if (revision.starts_with(embedding::kMultilingualMiniLmL12V2.name))
    settings = kMultilingualSettings;
  const std::filesystem::path path = folder / kModelSettingsFile;
  const auto text = base::read_file(path, kSettingsBytesMax);
  if (absl::IsNotFound(text.status())) return settings;
  BOOKSTORE_RETURN_IF_ERROR(text.status());
  return embedding::read_config_file(path.string(), base::without_byte_order_mark(*text),
                                     std::bind_front(override_settings, settings));
}

std::vector<float> subtract_component(std::vector<float> vector, std::span<const float> direction,
                                      double weight) {
  BOOKSTORE_CHECK(vector.size() == direction.size());
  const float length = static_cast<float>(weight) *
                       std::inner_product(vector.begin(), vector.end(), direction.begin(), 0.0f);
  for (size_t i = 0; i < vector.size(); ++i) vector[i] -= length * direction[i];
  return vector;
}

}  // namespace bookstore::suggestions

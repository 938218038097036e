#include "embedding/loading/model_config.h"

#include <array>
#include <cstdint>
#include <filesystem>
#include <vector>

#include "absl/strings/str_cat.h"
#include "base/status.h"
#include "embedding/kernels/kernels.h"
#include "embedding/loading/config_file.h"
#include "json/json.h"

namespace bookstore::embedding {
namespace {

absl::Status config_error(const std::string& message) {
  return absl::InvalidArgumentError(absl::StrCat("config.json: ", message));
}

// Larger than any BERT dimension, and small enough that a product of two cannot overflow.
constexpr int64_t kSizeMax = 1 << 20;

absl::Status read_size(const json::Object& object, const char* key, size_t& out) {
  const json::Value* value = object.if_contains(key);
  if (value == nullptr || !value->is_int64() || value->get_int64() < 1 ||
      value->get_int64() > kSizeMax) {
    return config_error(absl::StrCat(key, " is not an integer from 1 to ", kSizeMax));
  }
  out = static_cast<size_t>(value->get_int64());
  return absl::OkStatus();
}

absl::Status require(const json::Object& object, const char* key, const char* expected) {
  const json::Value* value = object.if_contains(key);
  if (value == nullptr || !value->is_string() || value->get_string() != expected) {
    return config_error(absl::StrCat(key, " is not \"", expected, "\""));
  }
  return absl::OkStatus();
}

absl::Status check_dimensions(const ModelConfig& config) {
  if (config.hidden_size % config.heads != 0)
    return config_error("num_attention_heads does not divide hidden_size");
  const size_t head_width = config.head_width();
  if (head_width % kHeadWidthStep != 0 || head_width > 64) {
    return config_error(absl::StrCat("the head size is ", head_width, ", but must be 32 or 64"));
  }
  if (config.intermediate_size % kRowWidthStep != 0) {
    return config_error("intermediate_size is not a multiple of 16");
  }
  return absl::OkStatus();
}

}  // namespace

absl::StatusOr<ModelConfig> parse_model_config(std::string_view json_text) {
  auto parsed = json::parse(json_text);
  if (!parsed.ok()) return base::annotate(parsed.status(), "config.json");
  if (!parsed->is_object()) return config_error("not an object");
  const json::Object& object = parsed->get_object();
  BOOKSTORE_RETURN_IF_ERROR(require(object, "model_type", "bert"));
  BOOKSTORE_RETURN_IF_ERROR(require(object, "hidden_act", "gelu"));
  if (object.contains("position_embedding_type")) {
    BOOKSTORE_RETURN_IF_ERROR(require(object, "position_embedding_type", "absolute"));
  }
  ModelConfig config;
  BOOKSTORE_RETURN_IF_ERROR(read_size(object, "vocab_size", config.vocab_size));
  BOOKSTORE_RETURN_IF_ERROR(
      read_size(object, "max_position_embeddings", config.max_position_embeddings));
  BOOKSTORE_RETURN_IF_ERROR(read_size(object, "hidden_size", config.hidden_size));
  BOOKSTORE_RETURN_IF_ERROR(read_size(object, "num_hidden_layers", config.layers));
  BOOKSTORE_RETURN_IF_ERROR(read_size(object, "num_attention_heads", config.heads));
  BOOKSTORE_RETURN_IF_ERROR(read_size(object, "intermediate_size", config.intermediate_size));
  BOOKSTORE_RETURN_IF_ERROR(read_size(object, "type_vocab_size", config.type_vocab_size));
  const json::Value* epsilon = object.if_contains("layer_norm_eps");
  if (epsilon == nullptr || !epsilon->is_double() || !(epsilon->get_double() > 0) ||
      epsilon->get_double() > 1e-3) {
    return config_error("layer_norm_eps is not a number above 0 and at most 0.001");
  }
  config.layer_norm_eps = static_cast<float>(epsilon->get_double());
  BOOKSTORE_RETURN_IF_ERROR(check_dimensions(config));
  return config;
}

namespace {

struct Module {
  std::string kind;  // Last component of the Python class name.
  std::string path;
};

// Returns true if `path` is relative and has no ".." component.
bool stays_inside(const std::filesystem::path& path) {
  if (path.is_absolute()) return false;
  for (const auto& part : path) {
    if (part == "..") return false;
  }
  return true;
}

Module read_module(json::Field& fields) {
  Module module{fields["type"].text(), fields["path"].text()};
  if (!module.kind.starts_with("sentence_transformers."))
    fields.fail(absl::StrCat("the module ", module.kind, " is not supported"));
  module.kind.erase(0, module.kind.rfind('.') + 1);
  if (!stays_inside(module.path))
    fields.fail(absl::StrCat("the path ", module.path, " is outside the model folder"));
  return module;
}

Modules read_modules(const json::Field& file) {
  constexpr std::array<const char*, 3> kChain = {"Transformer", "Pooling", "Normalize"};
  std::vector<Module> modules;
  for (json::Field& element : file.elements()) {
    Module module = read_module(element);
    if (modules.size() >= kChain.size() || module.kind != kChain[modules.size()]) {
      element.fail(absl::StrCat("the module ", module.kind, " is not supported at position ",
                                modules.size() + 1,
                                "; expected Transformer, Pooling and optionally Normalize"));
    }
    modules.push_back(std::move(module));
  }
  if (modules.size() >= 2)
    return {modules[0].path, modules[1].path, modules.size() == kChain.size()};
  file.fail("expected a Transformer followed by a Pooling module");
  return {};
}

Pooling read_pooling(json::Field file) {
  // The newer format names the mode. The older one has a flag per mode, and concatenates the
  // results if several are set.
  if (const json::Field mode = file["pooling_mode"]; mode.is_set()) {
    if (mode.text() == "cls") return Pooling::kCls;
    if (mode.text() != "mean") mode.fail("must be \"mean\" or \"cls\"");
    return Pooling::kMean;
  }
  std::vector<std::string> enabled;
  for (const json::Field& member : file.members()) {
    if (member.key().starts_with("pooling_mode_") && member.flag()) enabled.push_back(member.key());
  }
  const std::string mode = enabled.size() == 1 ? enabled[0] : "";
  if (mode == "pooling_mode_cls_token") return Pooling::kCls;
  if (mode != "pooling_mode_mean_tokens")
    file.fail("exactly one pooling mode must be enabled, either mean or CLS");
  return Pooling::kMean;
}

}  // namespace

absl::StatusOr<Modules> parse_modules(std::string_view modules_json) {
  return read_config_file("modules.json", modules_json, read_modules);
}

absl::StatusOr<Pooling> parse_pooling(const std::string& name, std::string_view config_json) {
  return read_config_file(name, config_json, read_pooling);
}

}  // namespace bookstore::embedding

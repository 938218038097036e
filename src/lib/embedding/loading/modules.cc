#include "embedding/loading/modules.h"

#include <array>
#include <filesystem>
#include <vector>

#include "absl/strings/str_cat.h"
#include "base/status.h"
#include "embedding/loading/config_file.h"

namespace bookstore::embedding {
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

absl::StatusOr<Module> parse_module(const ConfigFile& file, const json::Value& value) {
  const json::Object* object = value.if_object();
  const json::Value* type = object == nullptr ? nullptr : object->if_contains("type");
  const json::Value* path = object == nullptr ? nullptr : object->if_contains("path");
  if (type == nullptr || !type->is_string() || path == nullptr || !path->is_string()) {
    return file.error("a module has no type or path");
  }
  Module module{std::string(type->get_string()), std::string(path->get_string())};
  if (!module.kind.starts_with("sentence_transformers.")) {
    return file.error(absl::StrCat("the module ", module.kind, " is not supported"));
  }
  module.kind.erase(0, module.kind.rfind('.') + 1);
  if (!stays_inside(module.path)) {
    return file.error(absl::StrCat("the path ", module.path, " is outside the model folder"));
  }
  return module;
}

}  // namespace

absl::StatusOr<Modules> parse_modules(std::string_view modules_json) {
  BOOKSTORE_ASSIGN_OR_RETURN(const auto file, ConfigFile::parse("modules.json", modules_json));
  if (!file.value().is_array()) return file.error("not a list of modules");
  constexpr std::array<const char*, 3> kChain = {"Transformer", "Pooling", "Normalize"};
  std::vector<Module> modules;
  for (const json::Value& value : file.value().get_array()) {
    BOOKSTORE_ASSIGN_OR_RETURN(auto module, parse_module(file, value));
    if (modules.size() == kChain.size() || module.kind != kChain[modules.size()]) {
      return file.error(absl::StrCat("the module ", module.kind, " is not supported at position ",
                                     modules.size() + 1,
                                     "; expected Transformer, Pooling and optionally Normalize"));
    }
    modules.push_back(std::move(module));
  }
  if (modules.size() < 2) return file.error("expected a Transformer followed by a Pooling module");
  return Modules{modules[0].path, modules[1].path, modules.size() == kChain.size()};
}

absl::StatusOr<Pooling> parse_pooling(const std::string& name, std::string_view config_json) {
  BOOKSTORE_ASSIGN_OR_RETURN(const auto file, ConfigFile::parse(name, config_json));
  // The newer format names the mode. The older one has a flag per mode, and concatenates the
  // results if several are set.
  if (const json::Value* mode = file.find("pooling_mode")) {
    if (mode->is_string() && mode->get_string() == "mean") return Pooling::kMean;
    if (mode->is_string() && mode->get_string() == "cls") return Pooling::kCls;
    return file.error("pooling_mode is neither \"mean\" nor \"cls\"");
  }
  bool mean = false, cls = false, other = false;
  const json::Object* object = file.value().if_object();
  if (object == nullptr) return file.error("not an object");
  for (const auto& member : *object) {
    const std::string_view key(member.key().data(), member.key().size());
    if (!key.starts_with("pooling_mode_")) continue;
    if (!member.value().is_bool()) {
      return file.error(absl::StrCat(std::string(key), " is not a boolean"));
    }
    bool& mode = key == "pooling_mode_mean_tokens" ? mean
                 : key == "pooling_mode_cls_token" ? cls
                                                   : other;
    mode = mode || member.value().get_bool();
  }
  if (other || mean == cls) {
    return file.error("exactly one pooling mode must be enabled, either mean or CLS");
  }
  return cls ? Pooling::kCls : Pooling::kMean;
}

}  // namespace bookstore::embedding

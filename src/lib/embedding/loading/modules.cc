#include "embedding/loading/modules.h"

#include <array>
#include <filesystem>
#include <vector>

#include "absl/strings/str_cat.h"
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

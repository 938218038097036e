#include "platform/config/config_file.h"

#include <sys/stat.h>
#include <toml++/toml.h>

#include <algorithm>

#include "absl/strings/numbers.h"
#include "absl/strings/str_cat.h"
#include "absl/strings/str_join.h"
#include "absl/strings/str_split.h"
#include "base/file.h"
#include "base/status.h"
#include "configuration/option_table.h"
#include "json/json.h"
#include "platform/options.h"
#include "platform/state/endpoints.h"

namespace bookstore::platform {
namespace {

constexpr size_t kConfigBytesMax = size_t{1} << 20;
constexpr char kNewConfig[] =
    "# Options of './bookstore up', which also writes its command-line options here. Changes "
    "apply\n"
    "# at the next start. A table such as [orchestrator] holds the options of that service.\n"
    "# See docs/configuration.md.\n";

absl::StatusOr<toml::table> parse_toml(const std::string& text) {
  try {
    return toml::parse(text);
  } catch (const toml::parse_error& error) {
    // The description may quote the text, which may contain a password.
    const std::string_view description = error.description();
    return absl::InvalidArgumentError(
        absl::StrCat("line ", error.source().begin.line, ", column ", error.source().begin.column,
                     " is not valid TOML (",
                     std::string(description.substr(0, description.find(", saw"))), ")"));
  }
}

std::optional<std::string> scalar_text(const toml::node& node) {
  if (node.is_string()) return node.as_string()->get();
  if (node.is_boolean()) return node.as_boolean()->get() ? "true" : "false";
  if (node.is_integer()) return std::to_string(node.as_integer()->get());
  if (node.is_floating_point()) return absl::StrCat(node.as_floating_point()->get());
  return std::nullopt;
}

absl::Status read_setting(const std::string& name, const toml::node& node, Settings& settings) {
  std::vector<const toml::node*> items;
  if (node.is_array())
    for (const toml::node& item : *node.as_array()) items.push_back(&item);
  else
    items.push_back(&node);
  for (const toml::node* item : items) {
    const std::optional<std::string> text = scalar_text(*item);
    if (!text) return absl::InvalidArgumentError(name + ": expected text, a number, true or false");
    settings[name].push_back(*text);
  }
  settings.try_emplace(name);
  return absl::OkStatus();
}

std::string toml_scalar(const std::string& value) {
  int64_t number = 0;
  const bool integer = absl::SimpleAtoi(value, &number) && std::to_string(number) == value;
  return integer || value == "true" || value == "false" ? value : json::write(json::Value(value));
}

std::string toml_line(const std::string& name, const std::vector<std::string>& values) {
  const auto* const option = configuration::find_option(configuration::kUp, name);
  const bool list =
      values.size() != 1 || (option && option->type.kind == process::OptionType::Kind::kList);
  std::vector<std::string> items;
  items.reserve(values.size());
  for (const std::string& value : values) items.push_back(toml_scalar(value));
  return absl::StrCat(name.substr(name.find('.') + 1), " = ", list ? "[" : "",
                      absl::StrJoin(items, ", "), list ? "]" : "");
}

// Returns the number of lines that precede a new key of `table`: it follows the last key, or else
// the table's header or the file's opening comment.
size_t lines_before_new_key(const toml::table& table, bool top_level,
                            const std::vector<std::string>& lines) {
  size_t count = top_level ? 0 : table.source().begin.line;
  while (top_level && count < lines.size() && lines[count].starts_with('#')) ++count;
  for (const auto& [key, node] : table)
    if (!node.is_table()) count = std::max<size_t>(count, node.source().end.line);
  return std::min(count, lines.size());
}

// Replaces, adds or removes the lines of one option. toml++ cannot write comments, so only its
// source positions are used.
std::string edit_lines(const std::string& text, const std::string& name,
                       const std::optional<std::vector<std::string>>& values) {
  const auto document = parse_toml(text);
  if (!document.ok()) return text;
  std::vector<std::string> lines = absl::StrSplit(text, '\n');
  if (lines.back().empty()) lines.pop_back();
  const size_t dot = name.find('.');
  const bool top_level = dot == std::string::npos;
  const toml::table* table =
      top_level ? &*document : document->get_as<toml::table>(name.substr(0, dot));
  const toml::node* node = table == nullptr ? nullptr : table->get(name.substr(dot + 1));
  auto position = lines.end();
  if (node != nullptr) {
    const size_t last = std::min<size_t>(node->source().end.line, lines.size());
    position = lines.erase(lines.begin() + node->source().begin.line - 1,
                           lines.begin() + static_cast<ptrdiff_t>(last));
  } else if (table != nullptr) {
    position =
        lines.begin() + static_cast<ptrdiff_t>(lines_before_new_key(*table, top_level, lines));
  } else if (values.has_value()) {
    lines.insert(lines.end(), {"", "[" + name.substr(0, dot) + "]"});
    position = lines.end();
  }
  if (values.has_value()) lines.insert(position, toml_line(name, *values));
  return absl::StrJoin(lines, "\n") + "\n";
}

std::string new_config(const Settings& settings) {
  std::string text = kNewConfig;
  for (const auto& [name, values] : settings) text = edit_lines(text, name, values);
  return text;
}

// Returns the text of the file, or that of a new one if it does not exist.
absl::StatusOr<std::string> config_text(const StateDir& state) {
  auto text = base::read_file(state.config_file(), kConfigBytesMax);
  if (text.ok() && text->empty())
    return absl::DataLossError(state.config_file().string() +
                               " is empty; restore it, or delete it to return to the defaults");
  std::error_code ignored;
  const bool in_folder = std::filesystem::is_directory(state.path(), ignored);
  if (in_folder && !absl::IsNotFound(text.status())) return text;
  return new_config({});
}

absl::Status config_error(const StateDir& state, const absl::Status& error) {
  return absl::InvalidArgumentError(
      absl::StrCat(state.config_file().string(), ": ", error.message()));
}

// A lost line must not attach a new database to executors that hold the orders of another.
absl::Status check_database_is_chosen(const StateDir& state, const PlatformOptions& options) {
  if (!options.database.empty() || options.changes.contains("database") ||
      !read_endpoints(state.endpoints()).value_or(Endpoints{}).database_is_external)
    return absl::OkStatus();
  return config_error(
      state, absl::InvalidArgumentError("database: not set, but the previous run used an external "
                                        "database; pass '--database URL' or '--database private'"));
}

}  // namespace

absl::StatusOr<Settings> parse_config(const std::string& text) {
  BOOKSTORE_ASSIGN_OR_RETURN(const toml::table document, parse_toml(text));
  Settings settings;
  for (const auto& [key, node] : document) {
    const std::string name(key.str());
    if (!node.is_table()) {
      BOOKSTORE_RETURN_IF_ERROR(read_setting(name, node, settings));
      continue;
    }
    for (const auto& [option, value] : *node.as_table())
      BOOKSTORE_RETURN_IF_ERROR(
          read_setting(name + "." + std::string(option.str()), value, settings));
  }
  return settings;
}

absl::StatusOr<std::string> edit_config(const std::string& text, const SettingChanges& changes) {
  BOOKSTORE_ASSIGN_OR_RETURN(const Settings before, parse_config(text));
  const Settings after = with_changes(before, changes);
  std::string edited = text;
  for (const auto& [name, values] : changes) {
    const bool unchanged = before.contains(name) ? values == before.at(name) : !values.has_value();
    if (!unchanged) edited = edit_lines(edited, name, values);
  }
  for (const std::string& candidate : {edited, new_config(after)})
    if (const auto read = parse_config(candidate); read.ok() && *read == after) return candidate;
  return absl::InvalidArgumentError("a value cannot be written as TOML; use printable UTF-8 text");
}

absl::Status load_config(PlatformOptions& options) {
  const StateDir state(options.state);
  BOOKSTORE_ASSIGN_OR_RETURN(const std::string text, config_text(state));
  const auto stored = parse_config(text);
  if (!stored.ok()) return config_error(state, stored.status());
  for (const auto& [name, values] : options.changes) {
    if (!values && !stored->contains(name) && !setting_name_error(name).empty())
      return absl::InvalidArgumentError("--unset " + name + ": unknown option");
  }
  Settings settings = with_changes(*stored, options.changes);
  for (const auto& [name, values] : settings) {
    const std::string reason = setting_error(name, values);
    if (reason.empty()) continue;
    const auto error = absl::InvalidArgumentError(absl::StrCat(name, ": ", reason));
    if (!options.changes.contains(name)) return config_error(state, error);
    return absl::InvalidArgumentError(
        absl::StrCat(name.find('.') == std::string::npos ? "--" : "--set ", error.message()));
  }
  apply_settings(std::move(settings), options);
  BOOKSTORE_RETURN_IF_ERROR(edit_config(text, options.changes).status());
  return check_database_is_chosen(state, options);
}

absl::Status update_config(const StateDir& state, const SettingChanges& changes) {
  BOOKSTORE_ASSIGN_OR_RETURN(const std::string text, config_text(state));
  const auto edited = edit_config(text, changes);
  if (!edited.ok()) return config_error(state, edited.status());
  // An editor may have changed the mode.
  if (*edited == text && chmod(state.config_file().c_str(), 0600) == 0) return absl::OkStatus();
  return base::write_file(state.config_file(), *edited, {.mode = 0600});
}

absl::Status store_database(const StateDir& state, const std::string& external_url) {
  return update_config(
      state, {{"database",
               std::vector<std::string>{external_url.empty() ? kPrivateDatabase : external_url}}});
}

}  // namespace bookstore::platform

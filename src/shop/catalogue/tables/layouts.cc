#include "catalogue/tables/layouts.h"

#include <algorithm>
#include <set>

#include "absl/strings/str_replace.h"
#include "absl/strings/str_split.h"
#include "base/check.h"
#include "base/text/clean_text.h"
#include "base/text/fold.h"
#include "json/json.h"

namespace bookstore::catalogue::tables {
namespace {

constexpr size_t kPhraseWordsMax = 4;
constexpr size_t kWordBytesMax = 200;  // Longer text is in no vocabulary.

// Replaces each run of digits with "0".
std::string without_numbers(std::string_view key) {
  std::string pattern;
  for (const char c : key) {
    if (!base::is_digit(c) || !pattern.ends_with('0')) pattern += base::is_digit(c) ? '0' : c;
  }
  return pattern;
}

std::vector<std::string> items_of(const json::Value& list) {
  std::vector<std::string> items;
  for (const json::Value& item : list.as_array()) items.emplace_back(item.as_string());
  return items;
}

Column known_column(std::string_view name) {
  const auto column = column_named(name);
  BOOKSTORE_CHECK(column.has_value(), std::string(name));
  return *column;
}

const json::Object& object_member(const json::Object& object, const char* name) {
  static const json::Object empty;
  return object.contains(name) ? object.at(name).as_object() : empty;
}

void add_columns(const json::Object& columns, Layout& layout) {
  for (const auto& entry : columns) {
    Meaning meaning{known_column(entry.key()), layout.is_generic() ? kCanonicalRank : 0};
    for (const std::string& name : items_of(entry.value())) {
      ++meaning.rank;
      auto& names = name.ends_with('*')                   ? layout.column_prefixes
                    : name.find('#') != std::string::npos ? layout.numbered_columns
                                                          : layout.columns;
      names.emplace(key_of(absl::StrReplaceAll(name, {{"#", "0"}})), meaning);
    }
  }
}

Layout parse_layout(const json::Object& object) {
  Layout layout;
  layout.name = std::string(object.at("name").as_string());
  for (const json::Value& signature : object.at("signatures").as_array()) {
    layout.signatures.push_back(items_of(signature));
    for (std::string& name : layout.signatures.back()) name = key_of(name);
  }
  // The meanings after kInStock have names that could mean something else in an unknown table.
  for (size_t i = 0; layout.is_generic() && i <= static_cast<size_t>(Column::kInStock); ++i)
    layout.columns[key_of(kColumnNames[i])] = {static_cast<Column>(i), kCanonicalRank};
  add_columns(object_member(object, "columns"), layout);
  for (const auto& vocabulary : object_member(object, "words")) {
    for (const auto& meaning : vocabulary.value().as_object()) {
      for (const std::string& word : items_of(meaning.value()))
        layout.words[std::string(vocabulary.key())][key_of(word)] = std::string(meaning.key());
    }
  }
  for (const auto& entry : object_member(object, "defaults"))
    layout.defaults.emplace_back(known_column(entry.key()), std::string(entry.value().as_string()));
  if (object.contains("id_prefix"))
    layout.id_prefix = std::string(object.at("id_prefix").as_string());
  if (object.contains("unapplied"))
    layout.unapplied = key_of(std::string(object.at("unapplied").as_string()));
  const auto flag = [&](const char* name) {
    return object.contains(name) && object.at(name).as_bool();
  };
  layout.literal = flag("literal");
  layout.unquoted = flag("unquoted");
  layout.escaped = flag("escaped");
  layout.sum_stock = flag("sum_stock");
  return layout;
}

const std::vector<Layout>& all_layouts() {
  static const std::vector<Layout> layouts = [] {
    const auto document = json::parse(layouts_document());
    BOOKSTORE_CHECK(document.ok(), document.status().ToString());
    std::vector<Layout> parsed;
    for (const json::Value& layout : document->as_array())
      parsed.push_back(parse_layout(layout.as_object()));
    return parsed;
  }();
  return layouts;
}

}  // namespace

std::optional<Column> column_named(std::string_view name) {
  const auto found = std::find(kColumnNames.begin(), kColumnNames.end(), name);
  if (found == kColumnNames.end()) return std::nullopt;
  return static_cast<Column>(found - kColumnNames.begin());
}

std::string key_of(std::string_view text) {
  const bool negative = text.size() > 1 && text[0] == '-' && base::is_digit(text[1]);
  return (negative ? "-" : "") + base::folded_letters_and_digits(text);
}

std::optional<Meaning> Layout::meaning_of(std::string_view column) const {
  if (column.size() > kWordBytesMax) return std::nullopt;
  const std::string key = key_of(column);
  for (const Layout* layout : {this, &generic_layout()}) {
    if (const auto found = layout->columns.find(key); found != layout->columns.end())
      return found->second;
    const auto numbered = layout->numbered_columns.find(without_numbers(key));
    if (numbered != layout->numbered_columns.end()) return numbered->second;
    for (const auto& [prefix, meaning] : layout->column_prefixes)
      if (key.starts_with(prefix)) return meaning;
  }
  return std::nullopt;
}

std::string_view Layout::word(std::string_view vocabulary, std::string_view text) const {
  if (text.empty() || text.size() > kWordBytesMax) return {};
  const std::string key = key_of(text);
  for (const Layout* layout : {this, &generic_layout()}) {
    const auto list = layout->words.find(vocabulary);
    if (list == layout->words.end()) continue;
    if (const auto found = list->second.find(key); found != list->second.end())
      return found->second;
  }
  return {};
}

std::vector<std::string_view> Layout::phrases(std::string_view vocabulary,
                                              std::string_view text) const {
  const std::vector<std::string> parts =
      absl::StrSplit(std::string(text.substr(0, kWordBytesMax)), absl::ByAnyChar(" ,;:/()[]-_"),
                     absl::SkipEmpty());
  std::vector<std::string_view> meanings;
  for (size_t first = 0, length = 1; first < parts.size(); first += length) {
    std::string phrase;
    std::string_view longest;
    length = 1;
    for (size_t count = 1; count <= kPhraseWordsMax && first + count <= parts.size(); ++count) {
      phrase += parts[first + count - 1];
      const std::string_view meaning = word(vocabulary, phrase);
      // A number is a code only if it fills the cell.
      if (meaning.empty() || base::is_digit(phrase[0])) continue;
      longest = meaning;
      length = count;
    }
    if (!longest.empty()) meanings.push_back(longest);
  }
  return meanings;
}

const Layout& generic_layout() {
  return all_layouts().back();
}

const Layout& find_layout(std::span<const std::string> names) {
  std::set<std::string> keys;
  for (const std::string& name : names)
    if (name.size() <= kWordBytesMax) keys.insert(key_of(name));
  const auto present = [&](const std::string& key) { return keys.contains(key); };
  for (const Layout& layout : all_layouts()) {
    for (const auto& signature : layout.signatures)
      if (std::all_of(signature.begin(), signature.end(), present)) return layout;
  }
  return generic_layout();
}

}  // namespace bookstore::catalogue::tables

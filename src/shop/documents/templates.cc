#include "documents/templates.h"

#include <algorithm>
#include <kainjow/mustache.hpp>
#include <set>

#include "absl/strings/ascii.h"
#include "absl/strings/str_cat.h"
#include "absl/strings/str_split.h"
#include "base/check.h"
#include "base/file.h"
#include "base/status.h"
#include "base/text/utf8.h"
#include "documents/example.h"
#include "json/json.h"

namespace bookstore::documents {
namespace {

namespace mustache = kainjow::mustache;
using Component = mustache::component<std::string>;
using TagType = mustache::tag_type;
template <class Value>
using ByName = std::map<std::string, Value, std::less<>>;

constexpr size_t kFileBytesMax = 256 * 1024;
constexpr size_t kExpandedBytesMax = 1024 * 1024;
constexpr int kPartialDepthMax = 8;
constexpr char kEnglish[] = "en";

// The library drops a line that has only section tags, as the specification requires, but only if
// one of the sections is rendered. This empty section always is.
constexpr char kEmptySection[] = "{{^_}}{{/_}}";

absl::Status template_error(std::string_view origin, const std::string& cause) {
  return absl::InvalidArgumentError(std::string(origin) + ": " + cause);
}

// Returns "de" for "strings.de.json", and "" for any other kind of name.
std::string language_of_file(std::string_view name) {
  if (name.size() < 15 || name.size() > 16) return "";
  if (!name.starts_with("strings.") || !name.ends_with(".json")) return "";
  const std::string code(name.substr(8, name.size() - 13));
  return std::ranges::all_of(code, absl::ascii_islower) ? code : "";
}

mustache::data mustache_data(const json::Value& value) {
  if (const json::Object* object = value.if_object()) {
    mustache::data members;
    for (const auto& member : *object) members.set(member.key(), mustache_data(member.value()));
    return members;
  }
  if (const json::Array* array = value.if_array()) {
    mustache::data list(mustache::data::type::list);
    for (const json::Value& element : *array) list.push_back(mustache_data(element));
    return list;
  }
  if (value.is_bool()) return {value.get_bool()};
  if (value.as_string().empty()) return {false};
  return {std::string(value.get_string())};
}

// The content of a file or text, and how errors name it.
struct Source {
  std::string text;
  std::string origin;
};

struct Sources {
  ByName<Source> files;
  ByName<ByName<Source>> texts;  // By language and key.

  // Returns null if neither `language` nor English has the text.
  const Source* find_text(std::string_view language, std::string_view key) const {
    for (const std::string_view candidate : {language, std::string_view(kEnglish)}) {
      const auto keys = texts.find(candidate);
      if (keys == texts.end()) continue;
      if (const auto found = keys->second.find(key); found != keys->second.end())
        return &found->second;
    }
    return nullptr;
  }

  absl::Status add(const std::string& name, std::string_view content) {
    content = base::without_byte_order_mark(content);
    if (base::utf8::decode(content).find(base::utf8::kReplacementCharacter) != std::u32string::npos)
      return template_error(name, "the file is not valid UTF-8");
    const std::string language = language_of_file(name);
    if (!language.empty()) return add_texts(name, language, content);
    if (!default_template_files().contains(name))
      return template_error(name, "there is no template with this file name");
    std::string text(content);
    std::erase(text, '\r');
    if (text.ends_with('\n')) text.pop_back();
    files[name] = {std::move(text), name};
    return absl::OkStatus();
  }

  absl::Status add_texts(const std::string& name, const std::string& language,
                         std::string_view content) {
    const auto parsed =
        json::parse(content, {.max_bytes = kFileBytesMax, .report_line_number = true});
    if (!parsed.ok()) return template_error(name, base::str(parsed.status().message()));
    if (!parsed->is_object()) return template_error(name, "the file must be a JSON object");
    ByName<Source>& keys = texts[language];
    for (const auto& member : parsed->get_object()) {
      const std::string key(member.key()), origin = absl::StrCat(name, ", text '", key, "'");
      if (!member.value().is_string()) return template_error(origin, "it must be a string");
      keys[key] = {std::string(member.value().get_string()), origin};
    }
    return absl::OkStatus();
  }
};

// Checks one document in one language against its example variables, and inserts its partials, so
// that rendering parses nothing and cannot fail. The check visits every section, because the
// library renders an unknown name as nothing.
class Expander {
 public:
  // Adds the names of the partials that it inserts to `used`.
  Expander(const Sources& sources, std::string language, bool html, const json::Value& example,
           std::set<std::string>& used)
      : sources_(sources), language_(std::move(language)), html_(html), used_(used) {
    scopes_.push_back(&example);
  }

  absl::StatusOr<std::string> expand(const std::string& name) {
    BOOKSTORE_RETURN_IF_ERROR(insert(name, name));
    return std::move(output_);
  }

 private:
  struct Input {
    Source source;
    size_t copied_bytes = 0;
  };

  absl::Status insert(const std::string& name, const std::string& included_from) {
    const auto file = sources_.files.find(name);
    const bool is_file = file != sources_.files.end();
    const Source* source = is_file ? &file->second : sources_.find_text(language_, name);
    if (source == nullptr)
      return template_error(included_from, "there is no file or English text '" + name + "'");
    if (depth_ > kPartialDepthMax || output_.size() > kExpandedBytesMax)
      return template_error(included_from, "'" + name + "' is included recursively or too often");
    used_.insert(name);
    Input input{*source};
    if (html_ && !name.ends_with(".html")) input.source.text = mustache::html_escape(source->text);

    mustache::context<std::string> no_variables;
    mustache::context_internal<std::string> context(no_variables);
    Component root;
    std::string error;
    const mustache::parser<std::string> parser(input.source.text, context, root, error);
    if (!error.empty()) return template_error(source->origin, error);
    ++depth_;
    for (const Component& child : root.children) BOOKSTORE_RETURN_IF_ERROR(visit(input, child));
    --depth_;
    copy_until(input, input.source.text.size());
    return absl::OkStatus();
  }

  absl::Status visit(Input& input, const Component& component) {
    const auto& tag = component.tag;
    if (component.is_text()) return absl::OkStatus();
    copy_until(input, component.position);
    if (tag.type == TagType::comment || tag.is_section_begin()) output_ += kEmptySection;
    if (tag.type == TagType::comment) return absl::OkStatus();
    const std::string& origin = input.source.origin;
    if (tag.type == TagType::set_delimiter)
      return template_error(origin, "changing the delimiters is not supported");
    if (tag.type == TagType::partial) {
      input.copied_bytes = input.source.text.find("}}", component.position) + 2;
      return insert(tag.name, origin);
    }
    const json::Value* value = find_variable(tag.name);
    if (value == nullptr) return template_error(origin, "unknown variable '" + tag.name + "'");
    if (tag.is_section_begin()) return visit_section(input, component, *value);
    if (!value->is_string()) {
      return template_error(origin,
                            absl::StrCat("'", tag.name, "' is not text; use {{#", tag.name, "}}"));
    }
    // Only the legal texts have the variable `html`, which has no scripts.
    if (html_ && tag.type == TagType::unescaped_variable && tag.name != "html")
      return template_error(origin, "'" + tag.name + "' must be escaped; use two braces");
    return absl::OkStatus();
  }

  absl::Status visit_section(Input& input, const Component& section, const json::Value& value) {
    static const json::Value kFalse = false;
    if (section.tag.type == TagType::section_begin_inverted) {
      scopes_.push_back(&kFalse);
    } else {
      scopes_.push_back(value.is_array() ? &value.get_array().at(0) : &value);
    }
    for (const Component& child : section.children) BOOKSTORE_RETURN_IF_ERROR(visit(input, child));
    scopes_.pop_back();
    return absl::OkStatus();
  }

  // Resolves a dotted name as the library does: in the innermost scope that has all of it.
  const json::Value* find_variable(const std::string& name) const {
    if (name == ".") return scopes_.back();
    for (auto scope = scopes_.rbegin(); scope != scopes_.rend(); ++scope) {
      const json::Value* value = *scope;
      for (const std::string& part : std::vector<std::string>(absl::StrSplit(name, '.')))
        value = value && value->is_object() ? value->get_object().if_contains(part) : nullptr;
      if (value != nullptr) return value;
    }
    return nullptr;
  }

  void copy_until(Input& input, size_t end) {
    output_.append(input.source.text, input.copied_bytes, end - input.copied_bytes);
    input.copied_bytes = end;
  }

  const Sources& sources_;
  const std::string language_;
  const bool html_;
  std::set<std::string>& used_;
  std::vector<const json::Value*> scopes_;
  int depth_ = 0;
  std::string output_;
};

class MustacheTemplates final : public Templates {
 public:
  explicit MustacheTemplates(Sources sources) : sources_(std::move(sources)) {}

  // Checks and parses the templates that `examples` has variables for, in every language.
  absl::Status compile(const json::Object& examples, std::set<std::string>& used) {
    for (const std::string& language : languages()) {
      for (const auto& example : examples) {
        const std::string name(example.key());
        const bool html = name.ends_with(".html");
        BOOKSTORE_ASSIGN_OR_RETURN(
            const std::string text,
            Expander(sources_, language, html, example.value(), used).expand(name));
        mustache::mustache parsed(text);
        if (!parsed.is_valid()) return template_error(name, parsed.error_message());
        if (!html) parsed.set_custom_escape([](const std::string& value) { return value; });
        parsed_[language].emplace(name, std::move(parsed));
      }
    }
    return absl::OkStatus();
  }

  // A text that is neither a default one nor in `used` probably has a misspelt key.
  absl::Status check_keys(const std::set<std::string>& used) const {
    for (const auto& [language, keys] : sources_.texts) {
      for (const auto& [key, source] : keys)
        if (!used.contains(key)) return template_error(source.origin, "no template uses this text");
    }
    return absl::OkStatus();
  }

  std::vector<std::string> languages() const override {
    std::vector<std::string> codes;
    for (const auto& [language, keys] : sources_.texts) codes.push_back(language);
    return codes;
  }

  std::string text(std::string_view language, std::string_view key) const override {
    const Source* source = sources_.find_text(language, key);
    return source == nullptr ? "" : source->text;
  }

  std::string render(std::string_view name, std::string_view language,
                     const json::Object& variables) const override {
    auto& templates = parsed_.find(parsed_.contains(language) ? language : kEnglish)->second;
    const auto found = templates.find(name);
    BOOKSTORE_CHECK(found != templates.end(), "unknown template ", std::string(name));
    std::string output;
    found->second.render(mustache_data(variables),
                         [&output](const std::string& part) { output += part; });
    return output;
  }

 private:
  const Sources sources_;
  // By language and name. mustache::render() is not const, but writes to the template only for an
  // error in a partial or lambda, and these templates have neither.
  mutable ByName<ByName<mustache::mustache>> parsed_;
};

absl::Status check_subjects(const std::shared_ptr<const Templates>& templates) {
  const Shop shop = example_shop(templates);
  fulfilment::Record record = example_record();
  for (const std::string& language : templates->languages()) {
    record.language = language;
    for (const auto& [kind, detail] : kExampleMails) {
      if (!render_mail(shop, kind, record, detail)->subject.empty()) continue;
      const std::string name(to_text(kind));
      return template_error("subject.txt",
                            absl::StrCat("the e-mail '", name,
                                         "' has an empty subject; check this file "
                                         "and the text '",
                                         name, ".subject' of strings.", language, ".json"));
    }
  }
  return absl::OkStatus();
}

}  // namespace

std::shared_ptr<const Templates> Templates::built_in() {
  static const auto kTemplates = create({});
  BOOKSTORE_CHECK(kTemplates.ok(), base::describe(kTemplates.status()));
  return *kTemplates;
}

absl::StatusOr<std::shared_ptr<const Templates>> Templates::create(
    const std::map<std::string, std::string>& overrides) {
  Sources sources;
  for (const auto& [name, content] : default_template_files())
    BOOKSTORE_RETURN_IF_ERROR(sources.add(name, content));
  std::set<std::string> used;
  for (const auto& [key, source] : sources.texts.at(kEnglish)) used.insert(key);
  for (const auto& [name, content] : overrides)
    BOOKSTORE_RETURN_IF_ERROR(sources.add(name, content));

  auto templates = std::make_shared<MustacheTemplates>(std::move(sources));
  // The formats come first, because the documents' variables are rendered with them.
  BOOKSTORE_RETURN_IF_ERROR(templates->compile(example_format_variables(), used));
  BOOKSTORE_RETURN_IF_ERROR(templates->compile(example_variables(templates), used));
  BOOKSTORE_RETURN_IF_ERROR(templates->check_keys(used));
  BOOKSTORE_RETURN_IF_ERROR(check_subjects(templates));
  return templates;
}

absl::StatusOr<std::shared_ptr<const Templates>> Templates::load(
    const std::filesystem::path& folder) {
  std::map<std::string, std::string> files;
  std::error_code error;
  for (std::filesystem::directory_iterator entry(folder, error), end; !error && entry != end;
       entry.increment(error)) {
    const std::string name = entry->path().filename().string();
    if (name.starts_with('.')) continue;  // Such as the ..data of a Kubernetes ConfigMap.
    BOOKSTORE_ASSIGN_OR_RETURN(files[name], base::read_file(entry->path(), kFileBytesMax));
  }
  if (error) return template_error(folder.string(), error.message());
  auto templates = create(files);
  if (templates.ok()) return templates;
  return absl::InvalidArgumentError((folder / base::str(templates.status().message())).string());
}

}  // namespace bookstore::documents

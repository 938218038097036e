#include "markup/html_text.h"

#include <gumbo.h>

#include <algorithm>
#include <memory>

#include "absl/strings/ascii.h"
#include "absl/strings/str_replace.h"

namespace bookstore::markup {
namespace {

constexpr size_t kHtmlBytesMax = 64 << 10;
constexpr size_t kTagsMax = 2'000;
constexpr size_t kEntityBytesMax = 32;  // The longest name in HTML has 31 letters.

constexpr GumboTag kHiddenTags[] = {GUMBO_TAG_SCRIPT, GUMBO_TAG_STYLE, GUMBO_TAG_HEAD,
                                    GUMBO_TAG_TITLE, GUMBO_TAG_IFRAME};
constexpr GumboTag kParagraphTags[] = {
    GUMBO_TAG_P,   GUMBO_TAG_DIV,     GUMBO_TAG_H1,      GUMBO_TAG_H2,         GUMBO_TAG_H3,
    GUMBO_TAG_H4,  GUMBO_TAG_H5,      GUMBO_TAG_H6,      GUMBO_TAG_UL,         GUMBO_TAG_OL,
    GUMBO_TAG_DL,  GUMBO_TAG_SECTION, GUMBO_TAG_ARTICLE, GUMBO_TAG_BLOCKQUOTE, GUMBO_TAG_HR,
    GUMBO_TAG_PRE, GUMBO_TAG_CENTER};
constexpr GumboTag kLineTags[] = {GUMBO_TAG_LI, GUMBO_TAG_DT, GUMBO_TAG_DD};

// These tags are renamed to others that yield the same text. Gumbo 0.10 aborts or leaks on some
// misnested tables and foreign elements, and HTML5 copies every unclosed formatting element into
// each following paragraph, which takes quadratic memory.
constexpr std::pair<std::string_view, std::string_view> kRenamedTags[] = {
    {" table ", "dl"},
    {" tr ", "dt"},
    {" td th ", "data"},
    {" svg math select template frameset isindex noscript ", "span"},
    {" a b big code em font i nobr s small strike strong tt u ", "span"}};

template <size_t N>
bool is_one_of(GumboTag tag, const GumboTag (&tags)[N]) {
  return std::ranges::find(tags, tag) != std::end(tags);
}

// A parsed document. `html` must outlive it.
auto parse_html(std::string_view html) {
  GumboOptions options = kGumboDefaultOptions;
  options.max_errors = 0;  // Each error would hold a copy of the stack of open elements.
  const auto destroy = [](GumboOutput* output) {
    gumbo_destroy_output(&kGumboDefaultOptions, output);
  };
  return std::unique_ptr<GumboOutput, decltype(destroy)>(
      gumbo_parse_with_options(&options, html.empty() ? "" : html.data(), html.size()), destroy);
}

// Calls `enter` before and `leave` after the children of each visible node. Recursion is bounded
// by kTagsMax.
template <class Enter, class Leave>
void visit(const GumboNode& node, const Enter& enter, const Leave& leave) {
  if (node.type == GUMBO_NODE_COMMENT) return;
  if (node.type != GUMBO_NODE_ELEMENT) return enter(node);
  if (is_one_of(node.v.element.tag, kHiddenTags)) return;
  enter(node);
  const GumboVector& children = node.v.element.children;
  for (unsigned i = 0; i < children.length; ++i)
    visit(*static_cast<const GumboNode*>(children.data[i]), enter, leave);
  leave(node.v.element.tag);
}

// Collects text. White space is written only between two visible characters.
struct TextWriter {
  std::string text;
  size_t breaks = 0;
  bool space = false;

  void add(std::string_view characters, bool keep_lines) {
    for (const char c : characters) {
      if (c == '\n' && keep_lines) {
        ++breaks;
      } else if (absl::ascii_isspace(static_cast<unsigned char>(c))) {
        space = true;
      } else {
        if (!text.empty() && breaks > 0) text.append(std::min<size_t>(breaks, 2), '\n');
        if (!text.empty() && breaks == 0 && space) text += ' ';
        breaks = 0;
        space = false;
        text += c;
      }
    }
  }

  void separate(GumboTag tag) {
    if (is_one_of(tag, kParagraphTags)) breaks = 2;
    if (is_one_of(tag, kLineTags)) breaks = std::max<size_t>(breaks, 1);
    if (tag == GUMBO_TAG_DATA) space = true;  // A table cell.
  }
};

// Returns the letters and digits at the start of `text`.
std::string_view leading_name(std::string_view text) {
  const auto end = std::ranges::find_if_not(text, absl::ascii_isalnum);
  return text.substr(0, static_cast<size_t>(end - text.begin()));
}

// Applies the limits and kRenamedTags.
std::string prepare_html(std::string_view html) {
  html = html.substr(0, kHtmlBytesMax);
  std::string prepared;
  for (size_t tags = 0;; ++tags) {
    const size_t at = html.find('<');
    prepared += html.substr(0, at);
    if (at == std::string_view::npos || tags == kTagsMax) return prepared;
    const size_t name_at = at + (html.substr(at).starts_with("</") ? 2 : 1);
    std::string_view name = leading_name(html.substr(name_at));
    prepared += html.substr(at, name_at - at);
    html.remove_prefix(name_at + name.size());
    const std::string word = " " + absl::AsciiStrToLower(std::string(name)) + " ";
    for (const auto& [words, replacement] : kRenamedTags)
      if (words.find(word) != std::string_view::npos) name = replacement;
    prepared += name;
  }
}

// `rest` follows a '<'.
bool starts_tag(std::string_view rest) {
  if (rest.starts_with("!--")) return true;
  if (rest.starts_with('/')) rest.remove_prefix(1);
  const std::string_view name = leading_name(rest);
  rest.remove_prefix(name.size());
  if (name.empty() ||
      gumbo_tagn_enum(name.data(), static_cast<unsigned>(name.size())) == GUMBO_TAG_UNKNOWN)
    return false;
  const std::string_view inside = rest.substr(0, rest.find_first_of("<>"));
  if (inside.size() == rest.size() || rest[inside.size()] != '>') return false;
  // "a <b and c> d" is prose: attributes in real markup have values.
  return inside.find_first_not_of(" \t\r\n/") == std::string_view::npos ||
         inside.find('=') != std::string_view::npos;
}

// `rest` follows an '&'.
bool starts_reference(std::string_view rest) {
  const bool numeric = rest.starts_with('#');
  if (numeric) rest.remove_prefix(1);
  const std::string_view name = leading_name(rest);
  if (name.empty() || !rest.substr(name.size()).starts_with(';')) return false;
  return numeric || named_entity(name).has_value();
}

}  // namespace

bool looks_like_html(std::string_view text) {
  text = text.substr(0, kHtmlBytesMax);
  for (size_t at = 0; at < text.size(); ++at) {
    if (text[at] == '<' && starts_tag(text.substr(at + 1))) return true;
    if (text[at] == '&' && starts_reference(text.substr(at + 1))) return true;
  }
  return false;
}

std::string html_to_text(std::string_view html) {
  const std::string prepared = prepare_html(html);
  const auto document = parse_html(prepared);
  bool structured = false;
  visit(
      *document->root, [](const GumboNode&) {},
      [&](GumboTag tag) {
        structured |=
            tag == GUMBO_TAG_BR || is_one_of(tag, kParagraphTags) || is_one_of(tag, kLineTags);
      });
  TextWriter writer;
  visit(
      *document->root,
      [&](const GumboNode& node) {
        if (node.type != GUMBO_NODE_ELEMENT) {
          // Editors write "<p>&nbsp;</p>" for an empty line.
          return writer.add(absl::StrReplaceAll(node.v.text.text, {{"\u00A0", " "}}), !structured);
        }
        if (node.v.element.tag == GUMBO_TAG_BR) ++writer.breaks;
        writer.separate(node.v.element.tag);
      },
      [&](GumboTag tag) { writer.separate(tag); });
  return std::move(writer.text);
}

std::optional<std::string> named_entity(std::string_view name) {
  if (name.empty() || name.size() > kEntityBytesMax || leading_name(name) != name)
    return std::nullopt;
  // In an attribute, the parser does not replace a prefix of an unknown name, as in "&notice;".
  const std::string reference = "&" + std::string(name) + ";";
  const std::string html = "<html a='" + reference + "'>";
  const auto document = parse_html(html);
  std::string text = gumbo_get_attribute(&document->root->v.element.attributes, "a")->value;
  if (text == reference) return std::nullopt;
  return text;
}

std::string escape(std::string_view text) {
  return absl::StrReplaceAll(
      std::string(text),
      {{"&", "&amp;"}, {"<", "&lt;"}, {">", "&gt;"}, {"\"", "&quot;"}, {"'", "&#39;"}});
}

}  // namespace bookstore::markup

#include "markup/markdown.h"

// conda-forge has only GitHub's fork, which implements CommonMark unless extensions are attached.
#if __has_include(<cmark.h>)
#include <cmark.h>
#else
#include <cmark-gfm.h>
#endif

#include <cstdlib>
#include <memory>

#include "absl/strings/str_cat.h"
#include "base/text/utf8.h"

namespace bookstore::markup {
namespace {

char* render_html(cmark_node* document) {
#ifdef CMARK_GFM_VERSION
  return cmark_render_html(document, CMARK_OPT_DEFAULT, /*extensions=*/nullptr);
#else
  return cmark_render_html(document, CMARK_OPT_DEFAULT);
#endif
}

using Document = std::unique_ptr<cmark_node, decltype(&cmark_node_free)>;
using Iterator = std::unique_ptr<cmark_iter, decltype(&cmark_iter_free)>;

std::string resolved_url(const std::string& url, const std::string& base_url) {
  const bool has_scheme = url.find(':') < url.find_first_of("/?#");
  if (has_scheme || url.starts_with("//") || url.starts_with('#')) return url;
  const size_t path_start = base_url.find('/', base_url.find("//") + 2);
  return (url.starts_with('/') ? base_url.substr(0, path_start) : base_url) + url;
}

Document parse(std::string_view markdown, const std::string& base_url) {
  Document document(cmark_parse_document(markdown.data(), markdown.size(), CMARK_OPT_DEFAULT),
                    cmark_node_free);
  const Iterator nodes(cmark_iter_new(document.get()), cmark_iter_free);
  while (!base_url.empty() && cmark_iter_next(nodes.get()) != CMARK_EVENT_DONE) {
    cmark_node* const node = cmark_iter_get_node(nodes.get());
    if (const char* url = cmark_node_get_url(node))
      cmark_node_set_url(node, resolved_url(url, base_url).c_str());
  }
  return document;
}

std::string marker_of(cmark_node* item) {
  cmark_node* const list = cmark_node_parent(item);
  std::string indent;
  for (cmark_node* outer = list; (outer = cmark_node_parent(outer)) != nullptr;)
    if (cmark_node_get_type(outer) == CMARK_NODE_ITEM) indent += "   ";
  if (cmark_node_get_list_type(list) != CMARK_ORDERED_LIST) return indent + "- ";
  int64_t number = cmark_node_get_list_start(list);
  while ((item = cmark_node_previous(item)) != nullptr) ++number;
  return absl::StrCat(indent, number, ". ");
}

void append_text(cmark_node* node, bool entering, std::string& text) {
  switch (cmark_node_get_type(node)) {
    case CMARK_NODE_TEXT:
    case CMARK_NODE_CODE:
      text += cmark_node_get_literal(node);
      break;
    case CMARK_NODE_CODE_BLOCK:
      absl::StrAppend(&text, cmark_node_get_literal(node), "\n");
      break;
    case CMARK_NODE_SOFTBREAK:
    case CMARK_NODE_LINEBREAK:
      text += '\n';
      break;
    case CMARK_NODE_ITEM:
      if (entering) text += marker_of(node);
      break;
    case CMARK_NODE_LINK:
      if (const std::string url = cmark_node_get_url(node); !entering && !text.ends_with(url))
        absl::StrAppend(&text, " (", url, ")");
      break;
    case CMARK_NODE_HEADING:
    case CMARK_NODE_PARAGRAPH:
      if (!entering) text += "\n\n";
      break;
    default:
      break;
  }
}

}  // namespace

absl::StatusOr<std::string> markdown_to_html(std::string_view markdown,
                                             const std::string& base_url) {
  int line = 1;
  for (std::string_view rest = markdown; !rest.empty();) {
    const base::utf8::CodePoint next = base::utf8::decode_first(rest);
    if (!next.valid)
      return absl::InvalidArgumentError(absl::StrCat(line, ": invalid text; save it as UTF-8"));
    if (rest.front() == '\n') ++line;
    rest.remove_prefix(next.size);
  }
  const Document document = parse(markdown, base_url);
  const Iterator nodes(cmark_iter_new(document.get()), cmark_iter_free);
  while (cmark_iter_next(nodes.get()) != CMARK_EVENT_DONE) {
    cmark_node* const node = cmark_iter_get_node(nodes.get());
    const cmark_node_type type = cmark_node_get_type(node);
    if (type == CMARK_NODE_HTML_BLOCK || type == CMARK_NODE_HTML_INLINE) {
      return absl::InvalidArgumentError(
          absl::StrCat(cmark_node_get_start_line(node),
                       ": HTML is not allowed; use Markdown, and write \\< for the character <"));
    }
  }
  const std::unique_ptr<char, void (*)(void*)> html(render_html(document.get()), std::free);
  return std::string(html.get());
}

std::string markdown_to_text(std::string_view markdown, const std::string& base_url) {
  const Document document = parse(markdown, base_url);
  const Iterator nodes(cmark_iter_new(document.get()), cmark_iter_free);
  std::string text;
  for (cmark_event_type event; (event = cmark_iter_next(nodes.get())) != CMARK_EVENT_DONE;)
    append_text(cmark_iter_get_node(nodes.get()), event == CMARK_EVENT_ENTER, text);
  return text.substr(0, text.find_last_not_of('\n') + 1);
}

}  // namespace bookstore::markup

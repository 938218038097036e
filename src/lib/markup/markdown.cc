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

}  // namespace

absl::StatusOr<std::string> markdown_to_html(std::string_view markdown) {
  int line = 1;
  for (std::string_view rest = markdown; !rest.empty();) {
    const base::utf8::CodePoint next = base::utf8::decode_first(rest);
    if (!next.valid)
      return absl::InvalidArgumentError(absl::StrCat(line, ": invalid text; save it as UTF-8"));
    if (rest.front() == '\n') ++line;
    rest.remove_prefix(next.size);
  }
  const std::unique_ptr<cmark_node, decltype(&cmark_node_free)> document(
      cmark_parse_document(markdown.data(), markdown.size(), CMARK_OPT_DEFAULT), cmark_node_free);
  const std::unique_ptr<cmark_iter, decltype(&cmark_iter_free)> nodes(
      cmark_iter_new(document.get()), cmark_iter_free);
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

}  // namespace bookstore::markup

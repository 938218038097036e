#include "markup/markdown.h"

#include <gmock/gmock.h>

namespace bookstore::markup {
namespace {

TEST(Markdown, TextIsEscapedAndScriptLinksLoseTheirTarget) {
  EXPECT_EQ(markdown_to_html("# A & B\n\n1 \\< 2 [x](javascript:alert(1)) [y](terms)").value(),
            "<h1>A &amp; B</h1>\n<p>1 &lt; 2 <a href=\"\">x</a> <a href=\"terms\">y</a></p>\n");
}

TEST(Markdown, RawHtmlAndInvalidUtf8AreErrorsWithTheirLine) {
  for (const char* text : {"a\n\n<script>b</script>", "a\n\nb <img src=x>", "a\n\nK\xf6ln"})
    EXPECT_THAT(std::string(markdown_to_html(text).status().message()), testing::StartsWith("3: "));
}

}  // namespace
}  // namespace bookstore::markup

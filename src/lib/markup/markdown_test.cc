#include "markup/markdown.h"

#include <gmock/gmock.h>

namespace bookstore::markup {
namespace {

TEST(Markdown, TextIsEscapedAndScriptLinksLoseTheirTarget) {
  EXPECT_EQ(markdown_to_html("# A & B\n\n1 \\< 2 [x](javascript:alert(1)) [y](terms)").value(),
            "<h1>A &amp; B</h1>\n<p>1 &lt; 2 <a href=\"\">x</a> <a href=\"terms\">y</a></p>\n");
}

TEST(Markdown, PlainTextKeepsListNumbersAndLinkTargets) {
  EXPECT_EQ(markdown_to_text("## 1. Scope\n\n**All** `orders`:\n\n3. [Returns](returns)\n3. "
                             "<https://a.example>\n   * \\*x"),
            "1. Scope\n\nAll orders:\n\n3. Returns (returns)\n\n4. https://a.example\n\n   - *x");
}

TEST(Markdown, RelativeLinksAreResolvedAgainstTheBase) {
  EXPECT_EQ(markdown_to_text("[a](terms) [b](/help) [c](mailto:a@b.example) [d](#top)",
                             "https://s.example/shop/legal/"),
            "a (https://s.example/shop/legal/terms) b (https://s.example/help) c "
            "(mailto:a@b.example) d (#top)");
}

TEST(Markdown, RawHtmlAndInvalidUtf8AreErrorsWithTheirLine) {
  for (const char* text : {"a\n\n<script>b</script>", "a\n\nb <img src=x>", "a\n\nK\xf6ln"})
    EXPECT_THAT(std::string(markdown_to_html(text).status().message()), testing::StartsWith("3: "));
}

}  // namespace
}  // namespace bookstore::markup

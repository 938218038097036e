#include "markup/html_text.h"

#include <gtest/gtest.h>

namespace bookstore::markup {
namespace {

TEST(HtmlToText, SeparatesParagraphsLinesAndListItems) {
  EXPECT_EQ(html_to_text("<h2>Maps</h2>\n<P>One\n <i>old</i> map<br/>and a key<p>&nbsp;</p>"
                         "<ul><li>North<li>South</ul>End"),
            "Maps\n\nOne old map\nand a key\n\nNorth\nSouth\n\nEnd");
}

TEST(HtmlToText, KeepsLineBreaksOfTextWithOnlyInlineTags) {
  EXPECT_EQ(html_to_text("<b>Salt</b> &amp; ice\r\n\r\n&#8220;Fine&#148; 1 < 2"),
            "Salt & ice\n\n“Fine” 1 < 2");
}

TEST(HtmlToText, DropsScriptsStylesAndComments) {
  EXPECT_EQ(html_to_text("a<script>alert(1)</script><style>p{}</style><!-- cost 3 -->b"), "ab");
}

TEST(HtmlToText, WritesOneLinePerTableRow) {
  EXPECT_EQ(html_to_text("a<TABLE><tbody><tr><th>Pages<td>96<tr><td>Size</td><td>A5</table>b"),
            "a\n\nPages 96\nSize A5\n\nb");
}

TEST(HtmlToText, ReadsForeignElementsInsideATable) {
  EXPECT_EQ(html_to_text("<table><svg><desc><![CDATA[x]]>y"), "y");
}

TEST(HtmlToText, StopsAtTheTagLimit) {
  std::string html = "start";
  for (int i = 0; i < 5'000; ++i) html += "<div>";
  EXPECT_EQ(html_to_text(html + "end"), "start");
}

TEST(LooksLikeHtml, AcceptsMarkupAndRejectsProse) {
  for (const char* html : {"a<br>b", "a<BR />b", "<a href='x'>", "x</p>", "R&eacute;", "&#233;"})
    EXPECT_TRUE(looks_like_html(html)) << html;
  for (const char* prose : {"a < b > c", "vector<int>", "a <b and c> d", "R&D; AT&T", "<", "<p"})
    EXPECT_FALSE(looks_like_html(prose)) << prose;
}

TEST(Escape, IsReversedByTheParser) {
  const std::string text = "<script>\"a\" & 'b' &amp;</script>";
  EXPECT_EQ(html_to_text(escape(text)), text);
  EXPECT_EQ(escape(text).find_first_of("<>\"'"), std::string::npos);
}

}  // namespace
}  // namespace bookstore::markup

#include <gmock/gmock.h>

#include "catalogue/onix/splitter.h"
#include "catalogue/onix/test_feed.h"
#include "tests/harness/assert_ok.h"

namespace bookstore::catalogue::onix_test {
namespace {

using testing::HasSubstr;

std::string titled(const std::string& text, const std::string& reference = "ref") {
  return product(
      tag("DescriptiveDetail", title(tag("TitleText", text))) + supply(price("02", "9.00")), "03",
      reference);
}

std::string without(std::string text, const std::string& part) {
  return text.erase(text.find(part), part.size());
}

TEST(OnixSource, DamagedProductIsNamedAndItsNeighboursAreRead) {
  const std::string intact = titled("Broken", "r2");
  for (const std::string& damaged :
       {without(intact, "</Product>"), without(intact, "<Product>"),
        without(intact, "</TitleText>"), intact.substr(0, intact.find("Broken") - 4) + "\n",
        titled("a < b", "r2"), titled("&nosuchname;", "r2"), titled("<![CDATA[open", "r2"),
        titled("<!-- open", "r2"), titled(std::string(3, '\0'), "r2"),
        titled(std::string(onix::kProductBytesMax, 'x'), "r2"),
        without(without(intact + intact, "</Product>\n<Product>"), "Broken")}) {
    SCOPED_TRACE(damaged.substr(0, 400));
    const Feed feed =
        read_feed(message(titled("First") + damaged + titled("<![CDATA[Last]]><!-- note -->")));
    ASSERT_OK(feed.status);
    ASSERT_EQ(feed.records.size(), 3u);
    EXPECT_EQ(feed.row(0).book.title, "First");
    EXPECT_TRUE(std::holds_alternative<RowProblem>(feed.records[1].content));
    EXPECT_EQ(feed.records[1].label, "product 2, record r2");
    EXPECT_EQ(feed.row(2).book.title, "Last");
    EXPECT_EQ(feed.records[2].line, 4u);
  }
}

TEST(OnixSource, SyntaxErrorNamesItsLineInTheFile) {
  const Feed feed = read_feed(message(titled("First") + titled("\n\n</b>")));
  EXPECT_EQ(feed.records.at(1).line, 3u);
  EXPECT_THAT(std::get<RowProblem>(feed.records[1].content).reason, HasSubstr("line 5"));
}

TEST(OnixSource, ProductTagsInCommentsAndCdataAreText) {
  const Feed feed = read_feed(
      message("<!--" + titled("Hidden") + "-->" + titled("<![CDATA[On </Product> & <Product>]]>")));
  ASSERT_EQ(feed.records.size(), 1u);
  EXPECT_EQ(feed.row().book.title, "On </Product> & <Product>");
}

TEST(OnixSource, EveryTruncationFailsAndYieldsOnlyCompleteProducts) {
  const std::string whole = message(titled("One") + titled("Two"));
  for (size_t size = 0; size < whole.size(); ++size) {
    const Feed feed = read_feed(whole.substr(0, size));
    EXPECT_FALSE(feed.status.ok()) << size;
    for (size_t index = 0; index < feed.records.size(); ++index)
      EXPECT_EQ(feed.row(index).book.price.minor, 900) << size;
  }
}

TEST(OnixSource, RejectsEntityDeclarationsAndOtherDocuments) {
  for (const std::string& file :
       {"<!DOCTYPE ONIXMessage [<!ENTITY x SYSTEM 'file:///etc/hostname'>]>" +
            message(titled("&x;")),
        "<rss>" + titled("Item") + "</rss>",
        "<?xml version='1.0' encoding='NO-SUCH'?>" + message(titled("A")),
        message(tag("Header", "<DefaultCurrencyCode>USD") + titled("A"))}) {
    const Feed feed = read_feed(file);
    EXPECT_TRUE(absl::IsInvalidArgument(feed.status)) << file;
    EXPECT_TRUE(feed.records.empty());
  }
}

TEST(OnixSource, DamagedHeaderWithoutPriceDefaultsIsAWarning) {
  const Feed feed = read_feed(message(tag("Header", "Ann <ann@example.org>") + titled("A")));
  EXPECT_EQ(feed.row().book.title, "A");
  EXPECT_THAT(feed.summary.warnings, testing::ElementsAre(HasSubstr("header")));
}

TEST(OnixSource, DecodesDeclaredAndMislabelledEncodings) {
  const struct {
    std::string encoding, bytes, text;
    bool warns;
  } cases[] = {{"ISO-8859-1", "Se\xF1or\x92s", "Señor’s", false},
               {"iso-8859-2", "\xA3\xF3\x64\xBC", "Łódź", false},
               {"windows-1251", "\xCC\xE8\xF0", "Мир", false},
               {"Shift_JIS", "\x96\x7B", "本", false},
               {"ISO-8859-1", "Señor", "Señor", false},
               {"utf-16", "Señor", "Señor", false},
               {"UTF-8", "&Aring;sa&#146;s &#x263A;", "Åsa’s ☺", false},
               {"UTF-8", "Señor\x92s", "Señor’s", true},
               {"UTF-8", "Page\fbreak&#11;here", "Page break here", true},
               {"UTF-8", "Q&A & more", "Q&A & more", true}};
  for (const auto& [encoding, bytes, text, warns] : cases) {
    const Feed feed =
        read_feed("<?xml version=\"1.0\" encoding=\"" + encoding + "\"?>" + message(titled(bytes)));
    EXPECT_EQ(feed.row().book.title, text);
    EXPECT_EQ(!feed.records[0].warnings.empty(), warns) << text;
  }
}

TEST(OnixSource, ReadsUtf16WithSurrogatePairsAcrossReads) {
  const std::string ascii = message(titled("@"));
  std::string expected;
  for (int count = 0; count < 20'000; ++count) expected += "📚";
  for (const std::u16string mark : {u"", u"\uFEFF"}) {
    std::u16string units = mark;
    for (const char c : ascii) {
      if (c != '@') units += static_cast<char16_t>(c);
      for (int count = 0; c == '@' && count < 20'000; ++count) units += u"📚";
    }
    for (const int first_shift : {0, 8}) {
      std::string bytes;
      for (const char16_t unit : units)
        bytes +=
            {static_cast<char>(unit >> first_shift), static_cast<char>(unit >> (8 - first_shift))};
      EXPECT_TRUE(read_feed(bytes).row().book.title == expected);
    }
  }
}

TEST(OnixSource, ReadsPrefixedShortTagsAndResetsDefaultsForEachMessage) {
  const std::string short_product =
      "<o:product datestamp='20310101'><o:a001>s</o:a001><o:b004>0-306-40615-2</o:b004>"
      "<o:b028>Tide</o:b028><o:supplydetail><o:price><o:j151>7</o:j151></o:price></o:supplydetail>"
      "</o:product>";
  const Feed feed =
      read_feed("<o:ONIXmessage xmlns:o='urn:x'><o:header><o:m186>GBP</o:m186></o:header>" +
                short_product + "</o:ONIXmessage>" + message(short_product));
  EXPECT_EQ(std::get<RowProblem>(feed.records.at(0).content).reason, "is not stated in EUR");
  EXPECT_EQ(feed.row(1).book.id, kIsbn);
  EXPECT_EQ(feed.row(1).book.price, (money::Money{"EUR", 700}));
  EXPECT_EQ(feed.summary.format, "ONIX 3.1");
}

}  // namespace
}  // namespace bookstore::catalogue::onix_test

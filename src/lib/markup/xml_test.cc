#include "markup/xml.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "tests/harness/assert_ok.h"

namespace bookstore::markup {
namespace {

using testing::HasSubstr;

std::string xml_error(const std::string& document) {
  return std::string(XmlReader({"item"}).feed(document, true).message());
}

TEST(XmlReader, ReturnsTheSameRecordsForEveryChunkSize) {
  const std::string document =
      "<?xml version='1.0' encoding='ISO-8859-1'?><x:list>dropped\n"
      "<x:item x:id='7'>\xE9<b>bold</b> &amp; <![CDATA[<raw>]]></x:item><item/></x:list>";
  for (size_t size = 1; size <= document.size(); ++size) {
    XmlReader reader({"item"});
    for (size_t at = 0; at < document.size(); at += size)
      ASSERT_OK(reader.feed(document.substr(at, size), at + size >= document.size()));
    const XmlElement item = reader.next().value();
    EXPECT_EQ(item.line, 2);
    EXPECT_EQ(item.attribute("id"), "7");
    EXPECT_EQ(item.text, "é");
    EXPECT_EQ(item.child("b")->tail, " & <raw>");
    EXPECT_TRUE(reader.next());
    EXPECT_FALSE(reader.next());
  }
}

TEST(XmlReader, ReplacesHtmlEntitiesWithAndWithoutADtd) {
  for (const std::string prologue : {"", "<!DOCTYPE item SYSTEM 'file:///missing.dtd'>"}) {
    XmlReader reader({"item"});
    const absl::Status status = reader.feed(prologue + "<item>&Aring;&nbsp;&hellip;</item>", true);
    ASSERT_OK(status);
    EXPECT_EQ(reader.next()->text, "Å\u00A0…");
    EXPECT_THAT(xml_error(prologue + "<item>&notice;</item>"), HasSubstr("&notice;"));
  }
}

TEST(XmlReader, RejectsEntityDeclarations) {
  for (const std::string entity : {"e 'text'", "e SYSTEM 'file:///etc/hostname'", "% e 'text'"})
    EXPECT_THAT(xml_error("<!DOCTYPE a [<!ENTITY " + entity + ">]><a/>"), HasSubstr("declares"));
}

TEST(XmlReader, KeepsCompleteRecordsOfATruncatedDocument) {
  XmlReader reader({"item"});
  EXPECT_FALSE(reader.feed("<list><item>12.50</item>\n<item>12.", true).ok());
  EXPECT_EQ(reader.line(), 2);
  EXPECT_EQ(reader.next()->text, "12.50");
  EXPECT_FALSE(reader.next());
}

TEST(XmlReader, FailsBeyondItsLimits) {
  std::string nested;
  for (size_t i = 0; i <= kXmlDepthMax; ++i) nested += "<a>";
  EXPECT_THAT(xml_error(nested), HasSubstr("nested"));
  const std::string large(kXmlRecordBytesMax + (1 << 20), 'x');
  EXPECT_THAT(xml_error("<item>" + large + "</item>"), HasSubstr("larger"));
  EXPECT_THAT(xml_error("<a b='" + large + "'/>"), HasSubstr("larger"));
  EXPECT_EQ(xml_error("<a>" + large + "</a>"), "");
}

}  // namespace
}  // namespace bookstore::markup

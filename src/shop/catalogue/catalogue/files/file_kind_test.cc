#include "catalogue/files/file_kind.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

namespace bookstore::catalogue {
namespace {

using namespace std::string_literals;

std::string zip_starting_with(const std::string& name) {
  return "PK\x03\x04"s + std::string(26, '\0') + name;
}

TEST(FileKind, RecognisesTablesAndXmlInAnyEncoding) {
  for (const std::string& start :
       {""s, "id,title\na,<b>x</b>"s, "\xFF\xFEi\0d\0"s, zip_starting_with("[Content_Types].xml")})
    EXPECT_EQ(detect_file_kind(start).value(), FileKind::kTable) << start;
  for (const std::string& start : {"\xEF\xBB\xBF\n <?xml"s, "\xFF\xFE<\0?\0"s, "\0<\0?"s,
                                   "<ONIXMessage><Text><![CDATA[<html>"s})
    EXPECT_EQ(detect_file_kind(start).value(), FileKind::kOnix) << start;
}

TEST(FileKind, NamesUnsupportedFormats) {
  const std::pair<std::string, const char*> cases[] = {
      {"\x1F\x8B\x08", "gzip"},
      {"\xD0\xCF\x11\xE0", "Excel"},
      {"%PDF-1.7", "PDF"},
      {zip_starting_with("feed.xml"), "unpack"},
      {zip_starting_with("mimetype"), "OpenDocument"},
      {"PK\x03\x04", "ZIP"},
      {"<!DOCTYPE html><HTML>", "web page"},
      {"<Workbook xmlns='urn:schemas-microsoft-com:office:spreadsheet'>", "XML spreadsheet"}};
  for (const auto& [start, name] : cases)
    EXPECT_THAT(detect_file_kind(start).status().ToString(), testing::HasSubstr(name));
}

}  // namespace
}  // namespace bookstore::catalogue

#include "spreadsheet/xlsx.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "spreadsheet/cell_text.h"
#include "spreadsheet/test_workbook.h"
#include "tests/harness/assert_ok.h"

namespace bookstore::spreadsheet {
namespace {

using testing::ElementsAre;
using testing::HasSubstr;

Sheet only_sheet(const Parts& parts) {
  const auto sheets = read_xlsx(zip_parts(parts));
  EXPECT_OK(sheets);
  return sheets.value().at(0);
}

std::string error_of(const Parts& parts, size_t bytes_max = kWorkbookBytesMax) {
  return std::string(read_xlsx(zip_parts(parts), bytes_max).status().message());
}

TEST(Xlsx, PlacesCellsByTheirReferencesAndOmitsEmptyRows) {
  const Sheet sheet = only_sheet(workbook_parts(
      "<row r='2'><c r='A2' s='0'/></row>"
      "<row r='7'><c r='B7' t='s'><v>0</v></c><c r='D7'><v>5</v></c><c><v>6</v></c><c "
      "r='Z7'/></row>"
      "<row><c t='inlineStr'><is><t>a_x000D_b</t></is></c><c t='b'><v>0</v></c></row>",
      "<si><r><t>Tide </t></r><r><t>Tables</t></r><rPh><t>hint</t></rPh></si>"));
  ASSERT_EQ(sheet.rows.size(), 2);
  EXPECT_EQ(sheet.rows[0].line, 7);
  EXPECT_THAT(sheet.rows[0].fields, ElementsAre("", "Tide Tables", "", "5", "6"));
  EXPECT_THAT(sheet.numeric[0], ElementsAre(false, false, false, true, true));
  EXPECT_EQ(sheet.rows[1].line, 8);
  EXPECT_THAT(sheet.rows[1].fields, ElementsAre("a\rb", "FALSE"));
}

TEST(Xlsx, ReturnsAnErrorCodeForACellWithoutAUsableValue) {
  const Sheet sheet = only_sheet(workbook_parts(
      "<row><c><f>A1*2</f></c><c t='e'><v>#REF!</v></c><c t='s'><v>9</v></c><c><v>nan</v></c>"
      "<c t='str'><f>B1</f><v/></c><c><f>1+2</f><v>3</v></c></row>"));
  EXPECT_THAT(sheet.rows.at(0).fields,
              ElementsAre(kUncalculated, "#REF!", "#N/A", "#N/A", "", "3"));
}

TEST(Xlsx, AppliesFormatsThatChangeTheMeaningOfANumber) {
  const Sheet sheet = only_sheet(workbook_parts(
      "<row><c s='1'><v>45351.5</v></c><c s='2'><v>306406152</v></c><c s='3'><v>12.5</v></c>"
      "<c s='4'><v>0.07</v></c><c s='5'><v>46154</v></c></row>",
      "",
      "<numFmts><numFmt numFmtId='164' formatCode='0000000000'/>"
      "<numFmt numFmtId='165' formatCode='#,##0.00\\ [$DKK];[Red]\"minus\" 0'/>"
      "<numFmt numFmtId='166' formatCode='DD.\\ MMM'/></numFmts>"
      "<cellStyleXfs><xf numFmtId='14'/></cellStyleXfs><cellXfs><xf/><xf numFmtId='14'/>"
      "<xf numFmtId='164'/><xf numFmtId='165'/><xf numFmtId='9'/><xf numFmtId='166'/></cellXfs>"));
  EXPECT_THAT(sheet.rows.at(0).fields,
              ElementsAre("2024-02-29", "0306406152", "DKK 12.5", "7%", "2026-05-12"));
}

TEST(Xlsx, WritesNumbersWithoutExponentOrBinaryError) {
  EXPECT_EQ(number_text("9.780306406157E+12", {}, false), "9780306406157");
  EXPECT_EQ(number_text("8.9499999999999993", {}, false), "8.95");
  EXPECT_EQ(number_text("0.30000000000000004", {}, false), "0.3");
  EXPECT_EQ(number_text("1E-3", {}, false), "0.001");
  EXPECT_EQ(number_text("-0", {}, false), "0");
  EXPECT_EQ(number_text("1", {NumberFormat::Kind::kDate}, true), "1904-01-02");
}

TEST(Xlsx, OmitsHiddenSheets) {
  Parts parts = workbook_parts("<row><c><v>1</v></c></row>");
  parts["xl/workbook.xml"] =
      "<workbook><sheet name='Costs' state='hidden' r:id='one'/><sheet name='Sale' r:id='one'/>"
      "</workbook>";
  EXPECT_EQ(only_sheet(parts).name, "Sale");
}

TEST(Xlsx, RejectsEveryTruncationAndAChangedValue) {
  std::string file = zip_parts(workbook_parts("<row><c><v>1995</v></c></row>"), false);
  ASSERT_OK(read_xlsx(file));
  for (size_t size = 0; size < file.size(); ++size)
    EXPECT_FALSE(read_xlsx(std::string_view(file).substr(0, size)).ok()) << size;
  file[file.find("1995")] = '2';
  EXPECT_THAT(std::string(read_xlsx(file).status().message()), HasSubstr("damaged"));
}

TEST(Xlsx, RejectsFilesThatExpandBeyondTheLimit) {
  EXPECT_THAT(error_of(workbook_parts(std::string(200'000, ' ')), 100'000), HasSubstr("too large"));
  std::string cells;
  for (int i = 0; i < 20; ++i) cells += "<c t='s'><v>0</v></c>";
  const std::string string = "<si><t>" + std::string(10'000, 'x') + "</t></si>";
  EXPECT_THAT(error_of(workbook_parts("<row>" + cells + "</row>", string), 100'000),
              HasSubstr("too many values"));
  EXPECT_THAT(error_of(workbook_parts("<row><c r='XFD1'><v>1</v></c></row>"), 100'000),
              HasSubstr("too many values"));
  EXPECT_THAT(error_of(workbook_parts("<row><c r='ZZZZZZZZZZZZZZZ1'><v>1</v></c></row>")),
              HasSubstr("invalid cell reference"));
}

TEST(Xlsx, RejectsAnotherKindOfArchive) {
  EXPECT_THAT(error_of({{"content.xml", "<a/>"}}), HasSubstr("not an .xlsx workbook"));
}

TEST(Xlsx, WritesTheUnitAndRoundsToTwoOrMoreShownDecimals) {
  const std::pair<const char*, const char*> cases[] = {
      {"0.00", "1.01"},
      {"#,##0", "1.005"},
      {"0.0000", "1.005"},
      {"[$-409]0.00", "1.01"},
      {"\"$\"#,##0.00_);\\(\"$\"#,##0.00\\)", "$ 1.01"},
      {"[$£-809]#,##0.00", "£ 1.01"},
      {"_-* #,##0.00\\ \\€_-", "€ 1.01"},
      {"#,##0.00\\ _€", "1.01"}};
  for (const auto& [code, text] : cases)
    EXPECT_EQ(number_text("1.005", number_format(164, code), false), text) << code;
  EXPECT_EQ(number_text("10.6893", number_format(2, ""), false), "10.69");
}

TEST(Xlsx, ZeroResultIsUncalculatedOnlyInAWorkbookMarkedForCalculation) {
  Parts parts = workbook_parts("<row><c><f>B1+1</f><v>0</v></c><c><v>0</v></c></row>");
  EXPECT_THAT(only_sheet(parts).rows.at(0).fields, ElementsAre("0", "0"));
  parts["xl/workbook.xml"] =
      "<workbook><sheet name='Books' r:id='one'/><calcPr fullCalcOnLoad='1'/></workbook>";
  EXPECT_THAT(only_sheet(parts).rows.at(0).fields, ElementsAre(kUncalculated, "0"));
}

}  // namespace
}  // namespace bookstore::spreadsheet

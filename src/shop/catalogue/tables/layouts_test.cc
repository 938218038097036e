#include <gtest/gtest.h>

#include "catalogue/book_names.h"
#include "catalogue/tables/test_tables.h"

namespace bookstore::catalogue {
namespace {

// Returns the format, and then one line for each record with what the shop would sell.
Fields offers_in(const std::string& file) {
  const TableRead table = read_table(file);
  Fields offers = {table.summary.format + table.error};
  for (const SourceRecord& record : table.records) {
    if (is_skipped(record)) {
      offers.push_back("skipped");
      continue;
    }
    const BookRow row = row_of(record);
    const Book& book = row.book;
    offers.push_back(
        row.action == RowAction::kWithdraw
            ? "withdraw " + book.id
            : book.id + "|" + book.title + "|" + (book.authors.empty() ? "" : book.authors[0]) +
                  "|" + std::string(name_of(book.binding)) + "|" +
                  std::string(name_of(book.condition)) + "|" + std::to_string(book.price.minor) +
                  "|" + (row.stock ? std::to_string(*row.stock) : ""));
  }
  return offers;
}

TEST(TableLayouts, ShopifyVariantsInheritFromTheirProduct) {
  const std::string rows =
      "odes,Odes,active,Binding,Cloth,O1,2,20.00,25.00,,false,Ada Reed,3\n"
      "odes,,,,Softcover,O2,-1,11.00,,,,,3\n"
      "odes,,,,,,,,,https://c.example/2.jpg,,,\n"
      "maps,Maps,active,Edition,Signed,M1,1,30.00,,,false,,3\n"
      "maps,,,,Used - Good,M2,1,9.00,,,,,3\n"
      "next,Next,draft,Format,Hardback,N1,1,5.00,,,false,,3\n"
      "next,,,,Paperback,N2,1,5.00,,,,,3\n"
      "gift,Gift,active,Value,10,G1,,10.00,,,true,,\n"
      "gift,,,,20,G2,,20.00,,,,,\n"
      "solo,Solo,active,Title,Default Title,,1,4.00,,,false,,3\n";
  for (const std::string header :
       {"Handle,Title,Status,Option1 Name,Option1 Value,Variant SKU,Variant Inventory Qty,"
        "Variant Price,Variant Compare At Price,Image Src,Gift Card,"
        "By (product.metafields.custom.author),Cost per item\n",
        "URL handle,Title,Status,Option1 name,Option1 value,SKU,Inventory quantity,Price,"
        "Compare-at price,Product image URL,Gift card,Author (product.metafields.a.b),"
        "Cost per item\n"}) {
    EXPECT_EQ(offers_in(header + rows),
              (Fields{"Shopify product export", "O1|Odes|Ada Reed|hardcover|new|2000|2",
                      "O2|Odes|Ada Reed|paperback|new|1100|0", "M1|Maps (Signed)|||new|3000|1",
                      "M2|Maps|||good|900|1", "withdraw N1", "withdraw N2", "skipped", "skipped",
                      "solo|Solo|||new|400|1"}));
    EXPECT_EQ(read_table(header + rows).summary.warnings, Fields{});
  }
}

TEST(TableLayouts, WooCommerceVariationsFindTheirParentAnywhere) {
  const std::string file =
      "ID,Type,SKU,Name,Published,Description,In stock?,Stock,Sale price,Regular price,Categories,"
      "Parent,Attribute 1 name,Attribute 1 value(s),Attribute 2 name,Attribute 2 value(s)\n"
      "2,variation,,Odes,1,,1,3,8,10,,id:1,Format,Paperback\n"
      "1,variable,,Odes,1,A\\nB,1,,,,\"Arts > Ink\\, Paper, Verse\",,Author,\"Reed\\, Ada\",Format,"
      "\"Paperback, Hardcover\"\n"
      "3,variable,P,Next,'-1,,1,,,,,\n"
      "4,variation,P1,Next,1,,1,3,,10,,P\n"
      "5,\"simple, downloadable, virtual\",E,File,1,,1,,,3,,\n"
      "6,simple,S,Gone,1,,0,,,3,,\n";
  EXPECT_EQ(offers_in(file),
            (Fields{"WooCommerce product export", "wc-2|Odes|Ada Reed|paperback|new|800|3",
                    "skipped", "skipped", "withdraw P1", "skipped", "S|Gone|||new|300|0"}));
  const Book book = row_of(read_table(file).records.at(0)).book;
  EXPECT_EQ(book.subjects, (Fields{"Arts", "Ink, Paper", "Verse"}));
  EXPECT_EQ(book.description, "A\nB");
}

TEST(TableLayouts, SquareStockIsSumOfLocations) {
  const std::string file =
      "Token,Item Name,Variation Name,SKU,Square Online Item Visibility,Item Type,Price,Archived,"
      "Current Quantity Quay,New Quantity Quay,Current Quantity Hill\n"
      "T1,Odes,Regular,,unavailable,Physical good,9.00,N,2,,3\n"
      "T2,Maps,Hardcover,M,unavailable,Physical good,9.00,Y,2,,\n"
      "T3,Reading,Regular,,unavailable,Event,5.00,N,,,\n";
  EXPECT_EQ(offers_in(file),
            (Fields{"Square item library", "sq-T1|Odes|||new|900|5", "withdraw M", "skipped"}));
  EXPECT_EQ(offers_in(file + "T4,Ink,Regular,,visible,,1.00,N,1,,\n").at(1), "withdraw sq-T1");
}

TEST(TableLayouts, AmazonReportHasNoQuotingAndNumberedConditions) {
  EXPECT_EQ(offers_in("item-name\tseller-sku\tprice\tquantity\titem-condition\tstatus\n"
                      "\"Hush\tH1\t4.10\t1\t2\tActive\n"
                      "Disc 12\"\tH2\t5\t2\t11\tActive\n"
                      "Odes\tH3\t\t0\t4\tInactive\n"),
            (Fields{"Amazon listings report", "H1|\"Hush|||very_good|410|1",
                    "H2|Disc 12\"|||new|500|2", "withdraw H3"}));
}

TEST(TableLayouts, HomeBaseRecordIsOneUsedCopyWithoutItsPurchasePrice) {
  const std::string file =
      "HDRS|\r\nHDRE|\r\nBOOS|\r\nBOOK|17\r\nANAM|Reed, Ada\r\nTNAM|Odes\r\nPDSC|Box "
      "4\r\nEDNT|First\r\n"
      "SGNT|Inscribed\r\nBCAT|Poetry\r\nPPRC|secret\r\n"
      "more secret\r\nDESC|Foxed.\r\nSigned.\r\nPRIC|40\r\nBNDC|Cloth\r\nBOOE|\r\n"
      "BOOS|\r\nBOOK|18\r\nTRAN|D\r\nSTAT|For Sale\r\nBOOE|\r\n";
  EXPECT_EQ(offers_in(file),
            (Fields{"HomeBase export", "17|Odes|Ada Reed|hardcover|used|4000|1", "withdraw 18"}));
  const Book book = row_of(read_table(file).records.at(0)).book;
  EXPECT_EQ(book.description, "Foxed.\nSigned.");
  EXPECT_EQ((Fields{book.shelf_location, book.edition, book.condition_note, book.subjects.at(0)}),
            (Fields{"Box 4", "First", "Inscribed", "Poetry"}));
  EXPECT_EQ(export_record(book, 1, "").find("secret"), std::string::npos);
}

TEST(TableLayouts, ReadingListsNeedOnlyPriceColumn) {
  EXPECT_EQ(offers_in("Book Id,Title,Author,Author l-f,ISBN,ISBN13,Binding,Private Notes,Price\n"
                      "5,Odes,Ada Reed,\"Reed, Ada\",\"=\"\"0261103571\"\"\",,Paperback,x,7\n"
                      "6,Maps,Tom Hale,\"Hale, Tom\",\"=\"\"\"\"\",\"=\"\"\"\"\",,x,8\n"),
            (Fields{"Goodreads library export", "9780261103573|Odes|Ada Reed|paperback|new|700|",
                    "gr-6|Maps|Tom Hale||new|800|"}));
  const TableRead table = read_table(
      "Book Id\tTitle\tPrimary Author\tSecondary Author\tSecondary Author Roles\tISBN\n"
      "7\tOdes\tReed, Ada\tHale, Tom|Bell, Una\tTranslator|Editor\t[]\n");
  EXPECT_EQ(
      row_of(table.records.at(0)).book.contributors,
      (std::vector<Contributor>{{"Tom Hale", Role::kTranslator}, {"Una Bell", Role::kEditor}}));
  EXPECT_NE(table.summary.warnings.at(0).find("no price column"), std::string::npos);
}

TEST(TableLayouts, ShopifyFormatBeyondBindingStaysInTitle) {
  EXPECT_EQ(offers_in("Handle,Title,Option1 Name,Option1 Value,Variant SKU,Variant Price\n"
                      "odes,Odes,Format,Signed Hardcover,O1,50\n")
                .at(1),
            "O1|Odes (Signed Hardcover)||hardcover|new|5000|");
}

TEST(TableLayouts, WooCommerceShortcodesAreRemovedAndSharedStockIsExplained) {
  const SourceRecord record =
      read_table(
          "Type,SKU,Name,Regular price,Stock,Description\n"
          "variation,a,Odes,5,parent,[caption id=1]Ink[/caption] [sic][gallery]\n")
          .records.at(0);
  EXPECT_EQ(row_of(record).book.description, "Ink [sic]");
  EXPECT_TRUE(warnings_of(record).starts_with("stock: is shared"));
}

TEST(TableLayouts, SquareNewQuantityCausesWarningOnlyIfFilled) {
  const std::string file =
      "Token,Item Name,Price,Current Quantity Quay,New Quantity Quay\nT,Odes,5,2,";
  EXPECT_EQ(read_table(file + "\n").summary.warnings, Fields{});
  EXPECT_EQ(read_table(file + "9\n").summary.warnings.size(), 1u);
}

TEST(TableLayouts, LibraryThingYieldsRoleAndPublisherButNoGuessedFields) {
  const TableRead table = read_table(
      "Book Id\tTitle\tPrimary Author\tPrimary Author Role\tPublication\tSummary\tMedia\n"
      "7\tOdes\tReed, Ada\tEditor\tQuay (1994), 90 pages\tOdes by Ada Reed\tPaper Book\n"
      "8\tMaps\t\t\tLeeds : Hill Press, 1980.\t\t\n");
  const Book book = row_of(table.records.at(0)).book;
  EXPECT_EQ(book.contributors, (std::vector<Contributor>{{"Ada Reed", Role::kEditor}}));
  EXPECT_EQ(book.publisher, "Quay");
  EXPECT_EQ(book.description, "");
  EXPECT_EQ(book.binding, Binding::kUnknown);
  EXPECT_EQ(row_of(table.records.at(1)).book.publisher, "Hill Press");
}

}  // namespace
}  // namespace bookstore::catalogue

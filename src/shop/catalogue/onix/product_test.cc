#include <gmock/gmock.h>

#include "catalogue/onix/test_feed.h"

namespace bookstore::catalogue::onix_test {
namespace {

using testing::ElementsAre;

BookRow row_of(const std::string& blocks, const std::string& notification = "03") {
  return read_feed(message(product(blocks, notification))).row();
}

Book described(const std::string& detail) {
  return row_of(tag("DescriptiveDetail", detail)).book;
}

std::string person(const std::string& sequence, const std::string& role, const std::string& name) {
  return tag("Contributor", tag("SequenceNumber", sequence) + tag("ContributorRole", role) + name);
}

std::string collection_level(const std::string& content) {
  return tag("TitleElement", tag("TitleElementLevel", "02") + content);
}

std::string text_content(const std::string& type, const std::string& audience,
                         const std::string& text) {
  return tag("TextContent",
             tag("TextType", type) + tag("ContentAudience", audience) + tag("Text", text));
}

TEST(OnixProduct, ReadsTitlesSeriesAndContributorsOfRelease3) {
  const Book book = described(
      tag("ProductForm", "BH") +
      tag("Collection", tag("CollectionType", "20") +
                            tag("TitleDetail", collection_level(tag("TitleText", "Gift Ideas")))) +
      tag("Collection", tag("CollectionType", "10") +
                            tag("TitleDetail", collection_level(tag("PartNumber", "Vol. IV") +
                                                                tag("TitleText", "Orchards")))) +
      title(tag("TitleText", "Der Apfel"), "03") +
      title(tag("TitlePrefix", "L’") + tag("TitleWithoutPrefix", "Automne") +
            tag("Subtitle", "Contes")) +
      person("10", "A01", tag("CorporateName", "Atelier Nord")) +
      person("3", "A12", tag("PersonName", "Bo Ek")) +
      person("2", "A01", tag("PersonNameInverted", "Reed, Al, Jr.")) +
      tag("Subject", tag("SubjectHeadingText", "Nature / Trees / General")));
  EXPECT_EQ(book.title, "L’Automne");
  EXPECT_EQ(book.subtitle, "Contes");
  EXPECT_THAT(book.other_titles, ElementsAre("Der Apfel"));
  EXPECT_EQ(book.series, "Orchards");
  EXPECT_EQ(book.volume, "4");
  EXPECT_EQ(book.binding, Binding::kBoardBook);
  EXPECT_THAT(book.authors, ElementsAre("Al Reed Jr.", "Atelier Nord"));
  EXPECT_THAT(book.contributors, ElementsAre(Contributor{"Bo Ek", Role::kIllustrator}));
  EXPECT_THAT(book.subjects, ElementsAre("Nature", "Trees"));
}

TEST(OnixProduct, VolumeWithoutOwnTitleIsNamedAfterItsCollection) {
  const Book book = described(
      tag("TitleDetail",
          tag("TitleType", "01") + collection_level(tag("TitleText", "Iron Moth")) +
              tag("TitleElement", tag("TitleElementLevel", "01") + tag("PartNumber", "7"))));
  EXPECT_EQ(book.title, "Iron Moth 7");
  EXPECT_EQ(book.series, "Iron Moth");
  EXPECT_EQ(book.volume, "7");
}

TEST(OnixProduct, ReadsRelease21WithShortTags) {
  const BookRow row = row_of(
      "<b012>BB</b012><series><b018>Rivers</b018><b019>Band 02</b019></series>"
      "<title><b202>01</b202><b203>Elbe</b203></title>"
      "<contributor><b035>B01</b035><b039>Ute</b039><b247>von</b247><b040>Au</b040></contributor>"
      "<language><b253>01</b253><b252>ger</b252></language>"
      "<othertext><d102>01</d102><d104>&amp;lt;p&amp;gt;Wide.&amp;lt;/p&amp;gt;</d104></othertext>"
      "<mediafile><f114>04</f114><f117>https://covers.example/e.jpg</f117></mediafile>"
      "<b081>Ufer</b081><b003>20190300</b003><b088>1987</b088>"
      "<supplydetail><j141>RP</j141><stock><j350>80</j350></stock><j151>31.5</j151></"
      "supplydetail>");
  EXPECT_EQ(row.book.title, "Elbe");
  EXPECT_EQ(row.book.series + " " + row.book.volume, "Rivers 2");
  EXPECT_THAT(row.book.contributors, ElementsAre(Contributor{"Ute von Au", Role::kEditor}));
  EXPECT_EQ(row.book.language, "de");
  EXPECT_EQ(row.book.description, "Wide.");
  EXPECT_EQ(row.cover_url, "https://covers.example/e.jpg");
  EXPECT_EQ(row.book.publisher, "Ufer");
  EXPECT_EQ(row.book.publication_date, "2019-03");
  EXPECT_EQ(row.book.year, 1987);
  EXPECT_EQ(row.book.availability, Availability::kTemporarilyUnavailable);
  EXPECT_EQ(row.book.price.minor, 3150);
  EXPECT_EQ(row.stock, std::nullopt);
}

TEST(OnixProduct, DescriptionIsThePublicTextWithItsParagraphs) {
  const std::string texts =
      text_content("03", "01", "Embargoed") + text_content("06", "00", "Review") +
      text_content("02", "00", "<p>One\n <i>two</i><br/>three</p><p>1 &lt; 2</p>");
  EXPECT_EQ(row_of(tag("CollateralDetail", texts)).book.description, "One two\nthree\n\n1 < 2");
}

TEST(OnixProduct, BlockUpdateReplacesOnlyTheFieldsOfItsBlocks) {
  const Feed feed = read_feed(message(tag("Header", tag("DefaultLanguageOfText", "eng")) +
                                      product("<CollateralDetail/>", "04")));
  EXPECT_THAT(feed.row().replaced, ElementsAre(Field::kDescription));
  EXPECT_EQ(feed.row().book.language, "und");
  EXPECT_TRUE(feed.row().by_isbn);
  const BookRow row = row_of(tag("DescriptiveDetail", title(tag("TitleText", "New"))), "04");
  EXPECT_TRUE(row.replaced.contains(Field::kSubtitle));
  EXPECT_FALSE(row.replaced.contains(Field::kDescription));
}

TEST(OnixProduct, DeletionDelistsWhateverItsPrices) {
  EXPECT_EQ(row_of(supply(price("02", "5.00", "", "USD")), "05").action, RowAction::kDelist);
}

TEST(OnixProduct, SkipsWhatTheShopCannotSell) {
  const auto form = [](const char* code) {
    return product(tag("DescriptiveDetail", tag("ProductForm", code)));
  };
  const auto rights = [](const char* type, const char* places) {
    return tag("SalesRights", tag("SalesRightsType", type) + tag("Territory", places));
  };
  const std::string only_ireland =
      tag("PublishingDetail", rights("01", "<CountriesIncluded>IE</CountriesIncluded>") +
                                  tag("ROWSalesRightsType", "03"));
  const std::string not_france =
      tag("PublishingDetail", rights("01", "<RegionsIncluded>WORLD</RegionsIncluded>") +
                                  rights("03", "<CountriesIncluded>BE FR</CountriesIncluded>"));
  for (const std::string& record :
       {form("EA"), form("AJ"), form("DG"), form("XC"), product("", "89"), product(only_ireland),
        product(not_france)}) {
    const Feed feed = read_feed(message(record), shop("FR"));
    EXPECT_EQ(std::get<SkippedRecord>(feed.records.at(0).content).book_id, kIsbn) << record;
  }
  const Feed feed = read_feed(message(product(only_ireland) + product(not_france)), shop("IE"));
  EXPECT_EQ(feed.row(0).book.id, feed.row(1).book.id);
}

TEST(OnixProduct, DamagedIsbnIsRefusedUnlessAnotherIsIntact) {
  const std::string damaged = identifier("15", "9780306406158");
  const Feed feed = read_feed(message(tag("Product", damaged) +
                                      tag("Product", damaged + identifier("02", "0306406152")) +
                                      tag("Product", identifier("03", "4006381333931"))));
  EXPECT_EQ(std::get<RowProblem>(feed.records.at(0).content).field, "isbn13");
  EXPECT_EQ(feed.row(1).book.isbn13, kIsbn);
  EXPECT_EQ(feed.records[1].warnings.size(), 1u);
  EXPECT_EQ(feed.row(2).book.id, "4006381333931");
  EXPECT_FALSE(feed.row(2).by_isbn);
}

TEST(OnixProduct, WeekIsNotReadAsAMonthAndABadDateIsAWarning) {
  const auto published = [](const std::string& date) {
    return product(
        tag("PublishingDetail", tag("PublishingDate", tag("PublishingDateRole", "01") + date)));
  };
  const Feed feed = read_feed(message(published("<Date dateformat='02'>203011</Date>") +
                                      published(tag("Date", "20300231"))));
  EXPECT_EQ(feed.row(0).book.publication_date, "2030");
  EXPECT_EQ(feed.row(1).book.publication_date, "");
  EXPECT_EQ(feed.records[1].warnings.at(0).field, "publication_date");
}

TEST(OnixProduct, ExclusionOrRestrictionSkipsAndUnstatedRightsWarn) {
  const auto result = [](const std::string& publishing) -> std::string {
    const SourceRecord record =
        read_feed(message(product(tag("PublishingDetail", publishing))), shop("FR")).records.at(0);
    if (std::holds_alternative<SkippedRecord>(record.content)) return "skipped";
    return record.warnings.empty() ? "imported" : "warning";
  };
  const auto rights = [](const std::string& places, const std::string& more = "") {
    return tag("SalesRights", tag("SalesRightsType", "01") + tag("Territory", places) + more);
  };
  const std::string france = tag("CountriesIncluded", "FR"),
                    canada = tag("CountriesIncluded", "CA");
  const std::string others =
      rights(tag("RegionsIncluded", "WORLD") + tag("CountriesExcluded", "FR"));
  const std::string internal = tag("SalesRestrictionType", "03");
  EXPECT_EQ(result(others), "skipped");
  EXPECT_EQ(result(others + rights(france)), "imported");
  EXPECT_EQ(result(rights(canada)), "warning");
  EXPECT_EQ(result(rights(canada) + tag("ROWSalesRightsType", "02")), "imported");
  EXPECT_EQ(result(tag("SalesRestriction", internal)), "skipped");
  EXPECT_EQ(result(tag("SalesRestriction", internal + tag("EndDate", "20310101"))), "imported");
  EXPECT_EQ(result(rights(france, tag("SalesRestriction", internal))), "skipped");
  EXPECT_EQ(result(rights(france) + rights(canada, tag("SalesRestriction", internal))), "imported");
}

TEST(OnixProduct, TitleKeepsWordsInAngleBracketsAndLosesPairedTags) {
  const auto read = [](const char* text) { return described(title(tag("TitleText", text))).title; };
  EXPECT_EQ(read("Using &lt;video&gt;"), "Using <video>");
  EXPECT_EQ(read("List&lt;T&gt; &amp;amp; more"), "List<T> & more");
  EXPECT_EQ(read("On &lt;i&gt;Emma&lt;/i&gt;"), "On Emma");
}

TEST(OnixProduct, TextAndCoverOutsideTheirDatesAreWithheld) {
  for (const std::string role : {"14", "15"}) {
    const std::string date =
        tag("ContentDate", tag("ContentDateRole", role) + tag("Date", "20310701"));
    const BookRow row =
        row_of(tag("CollateralDetail",
                   tag("TextContent", tag("TextType", "03") + tag("Text", "Plot") + date) +
                       tag("SupportingResource",
                           tag("ResourceContentType", "01") +
                               tag("ResourceVersion",
                                   tag("ResourceLink", "https://covers.example/a.jpg") + date))));
    EXPECT_EQ(row.book.description.empty(), role == "14");
    EXPECT_EQ(row.cover_url.empty(), role == "14");
  }
}

TEST(OnixProduct, SubcollectionIsTheSeriesAndKeepsItsOwnNumber) {
  const Book book = described(
      tag("Collection",
          tag("TitleDetail",
              collection_level(tag("PartNumber", "812") + tag("TitleText", "Pocket Library")) +
                  tag("TitleElement", tag("TitleElementLevel", "03") + tag("PartNumber", "2") +
                                          tag("TitleText", "Marsh Tales")))));
  EXPECT_EQ(book.series + " " + book.volume, "Marsh Tales 2");
}

TEST(OnixProduct, DescriptionThatIsNotWellFormedIsReadAsHtmlWithAWarning) {
  const Feed feed = read_feed(message(product(tag(
      "CollateralDetail",
      text_content("06", "00", "<![CDATA[Praise]]>") +
          tag("TextContent", tag("TextType", "03") +
                                 "<Text textformat='05'><p>Salt<br>&amp; <b>sea</p></Text>")))));
  EXPECT_EQ(feed.row().book.description, "Salt\n& sea");
  EXPECT_EQ(feed.records[0].warnings.size(), 1u);
}

TEST(OnixProduct, ReadsEditionAndPages) {
  const Book book = described(
      "<b057>2</b057><extent><b218>00</b218><b219>90000</b219><b220>02</b220></extent>"
      "<extent><b218>11</b218><b219>320</b219><b220>03</b220></extent>");
  EXPECT_EQ(book.edition, "2");
  EXPECT_EQ(book.page_count, 320);
  EXPECT_EQ(row_of("<b057>2</b057><b058>Revised</b058>").book.edition, "Revised");
  EXPECT_EQ(row_of("<b061>48</b061>").book.page_count, 48);
}

TEST(OnixProduct, EmbargoEndsOnAWholeDayAndOneBlockDoesNotLiftIt) {
  const auto day = [](const char* date) {
    return row_of(supply(tag("SupplyDate", tag("SupplyDateRole", "02") + tag("Date", date))))
        .book.embargo_date;
  };
  for (const char* date : {"20310701", "203107", "20310701T0000+0200", "20310630T0900"})
    EXPECT_EQ(day(date), "2031-07-01") << date;
  EXPECT_EQ(day("99991231"), "");
  EXPECT_EQ(day("20310431"), "invalid");
  EXPECT_FALSE(row_of(supply(""), "04").replaced.contains(Field::kEmbargoDate));
  EXPECT_TRUE(row_of("<PublishingDetail/>" + supply("")).replaced.contains(Field::kEmbargoDate));
}

TEST(OnixProduct, SubjectCodesBecomeBroadSubjects) {
  const auto coded = [](const char* scheme, const char* value, const char* heading = "") {
    return tag("Subject", tag("b067", scheme) + tag("b069", value) + tag("b070", heading));
  };
  EXPECT_THAT(row_of(tag("b065", "YFB")).book.subjects, ElementsAre("children", "fiction"));
  EXPECT_THAT(row_of(tag("b064", "HIS027000")).book.subjects, ElementsAre("history"));
  EXPECT_THAT(described(coded("93", "YFB") + coded("98", "5AQ")).subjects,
              ElementsAre("young adult", "fiction"));
  EXPECT_THAT(described(coded("93", "FMB", "Fantasy") + coded("24", "Y1")).subjects,
              ElementsAre("Fantasy", "fiction"));
  BookRow row = row_of(tag("b065", "FA"));
  merge_existing(row, {.subjects = {"whaling"}});
  EXPECT_THAT(row.book.subjects, ElementsAre("whaling"));
}

TEST(OnixProduct, UnnumberedEditorialLineIsNoSeries) {
  const auto series = [](const char* type, const char* name, const char* number) {
    return described(tag("Collection",
                         tag("CollectionType", type) +
                             tag("TitleDetail", collection_level(tag("TitleText", name) + number))))
        .series;
  };
  EXPECT_EQ(series("11", "Essais", ""), "");
  EXPECT_EQ(series("11", "Essais", "<PartNumber>4</PartNumber>"), "Essais");
  EXPECT_EQ(series("10", "Hors Collection", ""), "");
}

}  // namespace
}  // namespace bookstore::catalogue::onix_test

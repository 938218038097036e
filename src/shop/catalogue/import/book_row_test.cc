#include "catalogue/import/book_row.h"

#include <gtest/gtest.h>

namespace bookstore::catalogue {
namespace {

const std::string kOfferIsbn = "9780306406157";

Book stored_offer(std::string id, Condition condition, std::string note = "") {
  return {.id = std::move(id),
          .isbn13 = kOfferIsbn,
          .condition = condition,
          .condition_note = std::move(note)};
}

BookRow priced_row(Condition condition, std::string note = "") {
  BookRow row{.book = stored_offer(kOfferIsbn, condition, std::move(note)), .by_isbn = true};
  row.book.price = {"EUR", 500};
  return row;
}

// Returns the id of the stored offer, "+" and the id of a new one, or "refused".
std::string matched_offer(const BookRow& row, const std::vector<Book>& stored) {
  BooksById books;
  for (const Book& book : stored) books[book.id] = book;
  const auto result = match_offer(row, books);
  const auto* const match = std::get_if<OfferMatch>(&result);
  return match == nullptr ? "refused" : (match->stored == nullptr ? "+" : "") + match->id;
}

TEST(OfferMatch, RowWithoutIdMatchesOnlyTheSameGradeAndNote) {
  const std::vector<Book> stored = {stored_offer("n", Condition::kNew),
                                    stored_offer("u", Condition::kGood, "Foxed")};
  EXPECT_EQ(matched_offer(priced_row(Condition::kNew), stored), "n");
  EXPECT_EQ(matched_offer(priced_row(Condition::kGood, "Foxed"), stored), "u");
  EXPECT_EQ(matched_offer(priced_row(Condition::kPoor), stored), "+" + kOfferIsbn + "-poor");
  // The published FNV-1a hash of "a".
  EXPECT_EQ(matched_offer(priced_row(Condition::kGood, "a"), stored),
            "+" + kOfferIsbn + "-good-e40c292c");
}

TEST(OfferMatch, NewRowNeverMatchesUsedOfferThatHasTheIsbnAsId) {
  std::vector<Book> stored = {stored_offer(kOfferIsbn, Condition::kGood)};
  EXPECT_EQ(matched_offer(priced_row(Condition::kNew), stored), "+" + kOfferIsbn + "-new");
  stored.push_back(stored_offer(kOfferIsbn + "-new", Condition::kNew));
  EXPECT_EQ(matched_offer(priced_row(Condition::kNew), stored), kOfferIsbn + "-new");
  stored.back().condition = Condition::kPoor;
  EXPECT_EQ(matched_offer(priced_row(Condition::kNew), stored), "refused");
}

TEST(OfferMatch, PlainCountMatchesTheNewOfferOrTheOnlyOffer) {
  BookRow count{.book = stored_offer(kOfferIsbn, Condition::kNew), .stock = 2, .by_isbn = true};
  const Book good = stored_offer("g", Condition::kGood, "Foxed");
  EXPECT_EQ(matched_offer(count, {good}), "g");
  EXPECT_EQ(matched_offer(count, {good, stored_offer("n", Condition::kNew)}), "n");
  EXPECT_EQ(matched_offer(count, {good, stored_offer("p", Condition::kPoor)}), "refused");
  count.replaced = {Field::kCondition};
  EXPECT_EQ(matched_offer(count, {good}), "+" + kOfferIsbn);
}

Book atlas() {
  return {"b-1", "9780306406157", "The Atlas", {"Mara Lind"}, 1999,
          "en",  {"maps"},        "Old maps.", {"EUR", 945}};
}

TEST(BookMerge, EmptyFieldsKeepExistingValues) {
  BookRow row{.book = {.id = "9780306406157", .language = "und"}, .stock = 3};
  merge_existing(row, atlas());
  EXPECT_EQ(row.book, atlas());
  EXPECT_EQ(describe_changes(atlas(), row.book), "");
}

TEST(BookMerge, RowValuesOverrideExistingValues) {
  BookRow row{
      .book = {
          .id = "b-1", .authors = {"Ivo Brandt"}, .language = "und", .price = {"EUR", 94'500}}};
  merge_existing(row, atlas());
  EXPECT_EQ(row.book.title, "The Atlas");
  EXPECT_EQ(describe_changes(atlas(), row.book),
            "price EUR 9.45 → EUR 945.00, authors Mara Lind → Ivo Brandt");
}

TEST(BookMerge, NewBookRequiresTitleAndPrice) {
  EXPECT_EQ(missing_required_fields({}), "title, price");
  EXPECT_EQ(missing_required_fields({.book = atlas()}), "");
  EXPECT_EQ(missing_required_fields({.book = {.title = "A"}}), "price");
}

Book used_atlas() {
  Book book = atlas();
  book.series = "Charts";
  book.volume = "2";
  book.publisher = "Kestrel";
  book.condition = Condition::kGood;
  book.condition_note = "Faded.";
  return book;
}

TEST(BookMerge, OnlyReplacedFieldsAreCleared) {
  BookRow row{.book = {.language = "und"}, .replaced = {Field::kPublisher}};
  merge_existing(row, used_atlas());
  EXPECT_EQ(describe_changes(used_atlas(), row.book), "publisher Kestrel → none");
}

TEST(BookMerge, VolumeAndNoteAreNotKeptForAnotherSeriesOrCondition) {
  BookRow row{.book = {.language = "und", .series = "Globes"}, .replaced = {Field::kCondition}};
  merge_existing(row, used_atlas());
  EXPECT_EQ(
      describe_changes(used_atlas(), row.book),
      "series Charts → Globes, volume 2 → none, condition good → new, condition_note changed");
}

}  // namespace
}  // namespace bookstore::catalogue

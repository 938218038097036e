#include "catalogue/import/book_merge.h"

#include <gtest/gtest.h>

namespace bookstore::catalogue {
namespace {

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

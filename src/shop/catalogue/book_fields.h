#pragma once

#include "catalogue/book.h"

// The fields of a book. CONTRIBUTING.md, "Adding a book field", lists the steps for a new one.
namespace bookstore::catalogue {

// The attributes of a Book that an import or an edit can replace.
enum class Field {
  kIsbn13,
  kTitle,
  kSubtitle,
  kAuthors,
  kContributors,
  kPublisher,
  kBinding,
  kSeries,
  kVolume,
  kOtherTitles,
  kYear,
  kPublicationDate,
  kLanguage,
  kSubjects,
  kDescription,
  kPrice,
  kAvailability,
  kCondition,
  kConditionNote,
  kBarcodes,
  kEdition,
  kPageCount,
  kShelfLocation,
  kSalesRank,
  kStaffPick,
  kEmbargoDate,
  kStatus
};

// Calls `visit` with each field, its name and its member of Book, in the order of a report.
template <class Visit>
constexpr void for_each_book_field(Visit visit) {
  visit(Field::kStatus, "status", &Book::status);
  visit(Field::kPrice, "price", &Book::price);
  visit(Field::kTitle, "title", &Book::title);
  visit(Field::kAuthors, "authors", &Book::authors);
  visit(Field::kIsbn13, "isbn13", &Book::isbn13);
  visit(Field::kYear, "year", &Book::year);
  visit(Field::kLanguage, "language", &Book::language);
  visit(Field::kSubjects, "subjects", &Book::subjects);
  visit(Field::kSubtitle, "subtitle", &Book::subtitle);
  visit(Field::kContributors, "contributors", &Book::contributors);
  visit(Field::kPublisher, "publisher", &Book::publisher);
  visit(Field::kBinding, "binding", &Book::binding);
  visit(Field::kSeries, "series", &Book::series);
  visit(Field::kVolume, "volume", &Book::volume);
  visit(Field::kOtherTitles, "other_titles", &Book::other_titles);
  visit(Field::kPublicationDate, "publication_date", &Book::publication_date);
  visit(Field::kAvailability, "supplier_availability", &Book::availability);
  visit(Field::kCondition, "condition", &Book::condition);
  visit(Field::kBarcodes, "barcodes", &Book::barcodes);
  visit(Field::kEdition, "edition", &Book::edition);
  visit(Field::kPageCount, "page_count", &Book::page_count);
  visit(Field::kShelfLocation, "shelf_location", &Book::shelf_location);
  visit(Field::kSalesRank, "sales_rank", &Book::sales_rank);
  visit(Field::kStaffPick, "staff_pick", &Book::staff_pick);
  visit(Field::kEmbargoDate, "embargo_date", &Book::embargo_date);
  visit(Field::kConditionNote, "condition_note", &Book::condition_note);
  visit(Field::kDescription, "description", &Book::description);
}

}  // namespace bookstore::catalogue

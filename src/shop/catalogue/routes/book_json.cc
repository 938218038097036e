#include "catalogue/routes/book_json.h"

#include "catalogue/book_names.h"
#include "checkout/api/suggestion_json.h"
#include "http/message.h"
#include "json/encode.h"

namespace bookstore::catalogue_routes {
namespace {

void set_unless_empty(json::Object& object, const char* name, std::string_view text) {
  if (!text.empty()) object[name] = std::string(text);
}

// Sets the members in which the offers of one work differ.
void set_offer_members(json::Object& object, const catalogue::Book& book) {
  set_unless_empty(object, "binding", name_of(book.binding));
  set_unless_empty(object, "condition", name_of(book.condition));
  set_unless_empty(object, "condition_note", book.condition_note);
  set_unless_empty(object, "supplier_availability", name_of(book.availability));
  object["price"] = json::encode(book.price);
}

void set_availability(json::Object& object, const catalogue::Book& book,
                      std::optional<int64_t> available) {
  set_unless_empty(object, "on_sale_date", book.on_sale_date);
  if (!book.on_sale_date.empty()) available = 0;
  if (available) object["available"] = *available;
}

json::Array contributors_json(const std::vector<catalogue::Contributor>& contributors) {
  json::Array array;
  for (const auto& [name, role] : contributors)
    array.push_back(json::Object{{"name", name}, {"role", std::string(name_of(role))}});
  return array;
}

}  // namespace

std::string book_path(const std::string& book_id) {
  return "/v1/books/" + http::percent_encode(book_id);
}

std::string cover_path(const std::string& name) {
  return "/v1/covers/" + name;
}

json::Object book_fields_json(const catalogue::Book& book) {
  json::Object object;
  object["id"] = book.id;
  if (book.isbn13) object["isbn13"] = *book.isbn13;
  object["title"] = book.title;
  object["authors"] = json::encode(book.authors);
  if (book.year) object["year"] = *book.year;
  object["language"] = book.language;
  object["subjects"] = json::encode(book.subjects);
  object["description"] = book.description;
  set_unless_empty(object, "subtitle", book.subtitle);
  if (!book.contributors.empty()) object["contributors"] = contributors_json(book.contributors);
  set_unless_empty(object, "publisher", book.publisher);
  if (!book.series.empty()) {
    json::Object& series = object["series"].emplace_object();
    series["name"] = book.series;
    set_unless_empty(series, "volume", book.volume);
  }
  if (!book.other_titles.empty()) object["other_titles"] = json::encode(book.other_titles);
  set_unless_empty(object, "edition", book.edition);
  if (book.page_count) object["page_count"] = *book.page_count;
  set_unless_empty(object, "publication_date", book.publication_date);
  if (!book.barcodes.empty()) object["barcodes"] = json::encode(book.barcodes);
  set_offer_members(object, book);
  return object;
}

json::Object offer_json(const catalogue::Book& book, std::optional<int64_t> available) {
  json::Object object;
  object["id"] = book.id;
  set_offer_members(object, book);
  object["title"] = book.title;
  object["language"] = book.language;
  set_unless_empty(object, "isbn13", book.isbn13.value_or(""));
  set_unless_empty(object, "publisher", book.publisher);
  set_unless_empty(object, "edition", book.edition);
  set_availability(object, book, available);
  return object;
}

json::Object book_json(const catalogue::Book& book, std::optional<int64_t> available) {
  json::Object object = book_fields_json(book);
  set_availability(object, book, available);
  if (book.cover) {
    object["cover"] = {{"url", cover_path(book.cover->name)},
                       {"width", book.cover->width},
                       {"height", book.cover->height}};
  }
  const std::string self = book_path(book.id);
  object["links"] = {{"self", self}, {"similar", self + "/similar"}};
  return object;
}

json::Object suggestion_json(const contracts::suggestions::Suggestion& suggestion) {
  json::Object object = checkout::suggestion_json(suggestion);
  object["links"] = {{"self", book_path(suggestion.book_id())}};
  return object;
}

}  // namespace bookstore::catalogue_routes

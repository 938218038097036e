#include "orchestrator/catalogue_api/book_json.h"

#include "checkout/api/suggestion_json.h"
#include "http/message.h"
#include "json/json.h"

namespace bookstore::orchestrator {
namespace {

template <class Range>
json::Array texts(const Range& range) {
  json::Array array;
  for (const auto& text : range) array.push_back(json::Value(text));
  return array;
}

}  // namespace

std::string book_path(const std::string& book_id) {
  return "/v1/books/" + http::percent_encode(book_id);
}

std::string cover_path(const std::string& name) {
  return "/v1/covers/" + name;
}

json::Object book_json(const catalogue::Book& book, std::optional<int64_t> available) {
  json::Object object;
  object["id"] = book.id;
  if (book.isbn13) object["isbn13"] = *book.isbn13;
  object["title"] = book.title;
  object["authors"] = texts(book.authors);
  if (book.year) object["year"] = *book.year;
  object["language"] = book.language;
  object["subjects"] = texts(book.subjects);
  object["description"] = book.description;
  object["price"] = {{"currency", book.price.currency}, {"minor", book.price.minor}};
  if (available) object["available"] = *available;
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

}  // namespace bookstore::orchestrator

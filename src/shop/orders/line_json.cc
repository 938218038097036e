#include "orders/line_json.h"

#include "json/encode.h"
#include "json/json.h"

namespace bookstore::orders {
namespace {

// Has the names and the types of the schema Book.
json::Object offer_json(const Offer& offer) {
  const auto& [subtitle, authors, series, volume, publisher, edition, binding, language, isbn13,
               condition_note] = offer;
  json::Object object;
  const auto set_unless_empty = [](json::Object& target, const char* name, const auto& value) {
    if (!value.empty()) target[name] = json::encode(value);
  };
  set_unless_empty(object, "subtitle", subtitle);
  set_unless_empty(object, "authors", authors);
  if (!series.empty()) {
    object["series"] = json::Object{{"name", series}};
    set_unless_empty(object["series"].as_object(), "volume", volume);
  }
  set_unless_empty(object, "publisher", publisher);
  set_unless_empty(object, "edition", edition);
  set_unless_empty(object, "binding", binding);
  set_unless_empty(object, "language", language);
  set_unless_empty(object, "isbn13", isbn13);
  set_unless_empty(object, "condition_note", condition_note);
  return object;
}

}  // namespace

json::Object ordered_book_json(const Line& line) {
  json::Object object{{"book_id", line.book_id}, {"title", line.title}};
  if (line.condition != "new") object["condition"] = line.condition;
  if (line.offer != Offer{}) object["offer"] = offer_json(line.offer);
  return object;
}

}  // namespace bookstore::orders

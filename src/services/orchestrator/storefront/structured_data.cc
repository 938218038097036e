#include "orchestrator/storefront/structured_data.h"

#include "json/json.h"
#include "orchestrator/catalogue_api/book_json.h"

namespace bookstore::orchestrator {
namespace {

std::string schema_term(const std::string& name) {
  return "https://schema.org/" + name;
}

json::Object named_thing(const char* type, const std::string& name) {
  return {{"@type", type}, {"name", name}};
}

// Returns an empty string if schema.org has no term for the binding.
std::string schema_book_format(catalogue::Binding binding) {
  using enum catalogue::Binding;
  if (binding == kHardcover || binding == kLeather) return schema_term("Hardcover");
  if (binding == kPaperback) return schema_term("Paperback");
  return binding == kAudio ? schema_term("AudiobookFormat") : "";
}

const char* schema_property(catalogue::Role role) {
  using enum catalogue::Role;
  if (role == kEditor) return "editor";
  if (role == kTranslator) return "translator";
  return role == kIllustrator ? "illustrator" : "contributor";
}

json::Object schema_offer(const std::string& url, const catalogue::Book& book,
                          std::optional<int64_t> available) {
  const bool is_new = book.condition == catalogue::Condition::kNew;
  // The price is a string, so that no reader rounds it.
  json::Object offer = {{"@type", "Offer"},
                        {"url", url},
                        {"price", money::format_amount(book.price)},
                        {"priceCurrency", book.price.currency},
                        {"itemCondition", schema_term(is_new ? "NewCondition" : "UsedCondition")}};
  if (available) offer["availability"] = schema_term(*available > 0 ? "InStock" : "OutOfStock");
  return offer;
}

}  // namespace

std::string book_page_path(const std::string& book_id) {
  return "/books/" + http::percent_encode(book_id);
}

json::Value book_structured_data(const Site& site, const catalogue::Book& book,
                                 std::optional<int64_t> available) {
  const std::string url = site.url.text() + book_page_path(book.id);
  json::Object data = {{"@context", "https://schema.org"},
                       {"@type", json::Array{"Product", "Book"}},
                       {"url", url},
                       {"sku", book.id},
                       {"name", book.title},
                       {"offers", schema_offer(url, book, available)}};
  const auto set_if_known = [&](const char* property, const std::string& value) {
    if (!value.empty()) data[property] = value;
  };
  const auto add_person = [&](const char* property, const std::string& name) {
    if (!data.contains(property)) data[property].emplace_array();
    data[property].as_array().push_back(named_thing("Person", name));
  };
  set_if_known("alternativeHeadline", book.subtitle);
  set_if_known("description", book.description);
  set_if_known("isbn", book.isbn13.value_or(""));
  set_if_known("gtin13", book.isbn13.value_or(""));
  set_if_known("inLanguage", book.language == "und" ? "" : book.language);
  set_if_known("bookFormat", schema_book_format(book.binding));
  set_if_known("datePublished", book.publication_date);
  set_if_known("image", book.cover ? site.url.text() + cover_path(book.cover->name) : "");
  for (const std::string& author : book.authors) add_person("author", author);
  for (const auto& [name, role] : book.contributors) add_person(schema_property(role), name);
  if (!book.publisher.empty()) data["publisher"] = named_thing("Organization", book.publisher);
  if (!book.series.empty()) {
    data["isPartOf"] = named_thing("BookSeries", book.series);
    set_if_known("position", book.volume);
  }
  return data;
}

}  // namespace bookstore::orchestrator

#include "checkout/api/suggestion_json.h"

#include <string_view>

namespace bookstore::checkout {
namespace {

namespace api = contracts::suggestions;

std::string_view kind_text(api::Reason::Kind kind) {
  switch (kind) {
    case api::Reason::KIND_BOUGHT_TOGETHER:
      return "bought_together";
    case api::Reason::KIND_BECAUSE_YOU_BOUGHT:
      return "because_you_bought";
    case api::Reason::KIND_POPULAR:
      return "popular";
    default:
      return "similar";
  }
}

template <class Range>
json::Array texts(const Range& range) {
  json::Array array;
  for (const auto& text : range) array.push_back(json::Value(text));
  return array;
}

json::Object because(const api::Reason& reason) {
  json::Object object;
  object["kind"] = kind_text(reason.kind());
  if (!reason.book_id().empty()) {
    object["book_id"] = reason.book_id();
    object["title"] = reason.title();
  }
  if (reason.customers() > 0) object["customers"] = reason.customers();
  if (!reason.subjects().empty()) object["subjects"] = texts(reason.subjects());
  if (!reason.author().empty()) object["author"] = reason.author();
  if (reason.next_volume()) object["next_volume"] = true;
  return object;
}

}  // namespace

json::Object suggestion_json(const api::Suggestion& suggestion) {
  json::Object object;
  object["book_id"] = suggestion.book_id();
  object["title"] = suggestion.title();
  object["authors"] = texts(suggestion.authors());
  object["score"] = suggestion.score();
  object["reason"] = suggestion.reason();
  object["because"] = because(suggestion.because());
  return object;
}

}  // namespace bookstore::checkout

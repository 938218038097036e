#include "catalogue/routes/book_record.h"

#include <algorithm>
#include <map>
#include <set>

#include "absl/strings/str_replace.h"
#include "catalogue/book_names.h"
#include "catalogue/import/book_validation.h"
#include "catalogue/routes/book_json.h"
#include "json/encode.h"
#include "json/json.h"

namespace bookstore::catalogue_routes {
namespace {

constexpr size_t kRecordErrorsMax = 50;

// Reads the members of one JSON object and checks only their types. An absent member reads as
// empty. checkout::FieldReader does not fit: it removes line breaks and rejects long numbers.
class RecordReader {
 public:
  // `value` may be null. It and `errors` must outlive the reader.
  RecordReader(const json::Value* value, std::string pointer,
               std::vector<http::ProblemError>& errors)
      : object_(value == nullptr ? nullptr : value->if_object()),
        pointer_(std::move(pointer)),
        errors_(errors) {
    if (value != nullptr && object_ == nullptr)
      add_error(pointer_, "wrong_type", "Must be an object.");
  }

  const json::Value* find(const std::string& name) {
    known_.insert(name);
    return object_ == nullptr ? nullptr : object_->if_contains(name);
  }
  void require(const std::string& name) {
    if (object_ != nullptr && find(name) == nullptr) reject(name, "required", "Must be present.");
  }
  std::string text(const std::string& name) { return text_at(find(name), pointer_ + "/" + name); }
  std::optional<int64_t> integer(const std::string& name) {
    const json::Value* value = find(name);
    if (value == nullptr) return std::nullopt;
    boost::system::error_code error;
    const auto number = value->to_number<int64_t>(error);
    if (!error) return number;
    reject(name, "wrong_type", "Must be a whole number.");
    return std::nullopt;
  }
  // Saturates, so that validation reports the field's own range.
  std::optional<int32_t> small_integer(const std::string& name) {
    const auto number = integer(name);
    if (!number) return std::nullopt;
    return static_cast<int32_t>(std::clamp<int64_t>(*number, INT32_MIN, INT32_MAX));
  }
  bool flag(const std::string& name) {
    const json::Value* value = find(name);
    if (value == nullptr) return false;
    if (!value->is_bool()) reject(name, "wrong_type", "Must be true or false.");
    return value->is_bool() && value->get_bool();
  }
  template <class Enum>
  Enum enumeration(const std::string& name, Enum absent) {
    if (find(name) == nullptr) return absent;
    const std::string given = text(name);
    const auto value = catalogue::from_name<Enum>(given);
    if (!value || given.empty())
      reject(name, "invalid", "Must be one of " + catalogue::list_names<Enum>() + ".");
    return value.value_or(absent);
  }
  // Calls `read` with each element of an array and its JSON Pointer.
  template <class Read>
  void for_each(const std::string& name, Read read) {
    const json::Value* value = find(name);
    if (value == nullptr) return;
    if (!value->is_array()) return reject(name, "wrong_type", "Must be an array.");
    size_t index = 0;
    for (const json::Value& element : value->get_array())
      read(&element, pointer_ + "/" + name + "/" + std::to_string(index++));
  }
  std::vector<std::string> text_list(const std::string& name) {
    std::vector<std::string> items;
    for_each(name, [&](const json::Value* item, const std::string& pointer) {
      items.push_back(text_at(item, pointer));
    });
    return items;
  }
  void reject(const std::string& name, std::string code, std::string detail) {
    add_error(pointer_ + "/" + name, std::move(code), std::move(detail));
  }
  // A misspelt member would otherwise clear its field.
  void reject_unknown_members() {
    if (object_ == nullptr) return;
    for (const auto& member : *object_) {
      const std::string name(member.key());
      if (!known_.contains(name))
        reject(absl::StrReplaceAll(name, {{"~", "~0"}, {"/", "~1"}}), "unknown_field",
               "A book has no such field.");
    }
  }

 private:
  std::string text_at(const json::Value* value, const std::string& pointer) {
    if (value == nullptr) return "";
    if (value->is_string()) return std::string(value->get_string());
    add_error(pointer, "wrong_type", "Must be a string.");
    return "";
  }
  // Keeps the first error of each field.
  void add_error(const std::string& pointer, std::string code, std::string detail) {
    if (errors_.size() < kRecordErrorsMax &&
        std::ranges::find(errors_, pointer, &http::ProblemError::pointer) == errors_.end())
      errors_.push_back({pointer, std::move(code), std::move(detail)});
  }

  const json::Object* object_;
  const std::string pointer_;
  std::vector<http::ProblemError>& errors_;
  std::set<std::string> known_;
};

void read_plain_members(RecordReader& reader, catalogue::BookRow& row) {
  catalogue::Book& book = row.book;
  book.id = reader.text("id");
  if (book.id.empty() && reader.find("id") != nullptr)
    reader.reject("id", "invalid", "Must not be empty. Omit it instead.");
  if (std::string isbn = reader.text("isbn13"); !isbn.empty()) book.isbn13 = std::move(isbn);
  book.title = reader.text("title");
  book.subtitle = reader.text("subtitle");
  book.authors = reader.text_list("authors");
  book.publisher = reader.text("publisher");
  book.binding = reader.enumeration("binding", catalogue::Binding::kUnknown);
  book.other_titles = reader.text_list("other_titles");
  book.year = reader.small_integer("year");
  book.publication_date = reader.text("publication_date");
  book.language = reader.text("language");
  book.subjects = reader.text_list("subjects");
  book.description = reader.text("description");
  book.availability =
      reader.enumeration("supplier_availability", catalogue::Availability::kUnknown);
  book.condition = reader.enumeration("condition", catalogue::Condition::kNew);
  book.condition_note = reader.text("condition_note");
  book.barcodes = reader.text_list("barcodes");
  book.edition = reader.text("edition");
  book.page_count = reader.small_integer("page_count");
  book.shelf_location = reader.text("shelf_location");
  book.sales_rank = reader.small_integer("sales_rank");
  book.staff_pick = reader.flag("staff_pick");
  book.embargo_date = reader.text("embargo_date");
  book.status = reader.enumeration("status", catalogue::SaleStatus::kOnSale);
  if (reader.find("status") != nullptr) row.replaced.insert(catalogue::Field::kStatus);
  book.protected_fields = reader.text_list("protected_fields");
  row.release_fields = reader.text_list("release_fields");
  row.cover_url = reader.text("cover_url");
  row.stock = reader.integer("stock");
}

void read_nested_members(RecordReader& reader, catalogue::Book& book,
                         std::vector<http::ProblemError>& errors) {
  reader.for_each("contributors", [&](const json::Value* element, const std::string& pointer) {
    RecordReader person(element, pointer, errors);
    book.contributors.push_back(
        {person.text("name"), person.enumeration("role", catalogue::Role::kOther)});
    person.require("name");
    person.require("role");
    person.reject_unknown_members();
  });
  RecordReader series(reader.find("series"), "/series", errors);
  book.series = series.text("name");
  book.volume = series.text("volume");
  series.require("name");
  series.reject_unknown_members();
  RecordReader price(reader.find("price"), "/price", errors);
  book.price = {price.text("currency"), price.integer("minor").value_or(0)};
  price.reject_unknown_members();
}

void validate_record(RecordReader& reader, catalogue::BookRow& row) {
  static const std::map<std::string, std::string> kMembers = {{"cover", "cover_url"},
                                                              {"currency", "price/currency"},
                                                              {"price", "price/minor"},
                                                              {"series", "series/name"},
                                                              {"volume", "series/volume"}};
  const catalogue::Book& book = row.book;
  for (auto& [field, reason] : catalogue::validate_strictly(row)) {
    if (field == "id" && book.id.empty()) continue;  // It will be generated.
    if (reason.starts_with("must"))
      reason[0] = 'M';
    else
      reason.insert(0, "This ");
    reader.reject(kMembers.contains(field) ? kMembers.at(field) : field, "invalid", reason + ".");
  }
  if (book.title.empty()) reader.reject("title", "required", "A book needs a title.");
  if (book.price.minor == 0)
    reader.reject("price/minor", "required", "A book needs a price of more than 0.");
  if (book.series.empty() && !book.volume.empty())
    reader.reject("series/name", "required", "A volume needs the name of its series.");
}

}  // namespace

json::Object book_record_json(const catalogue::EditableBook& book) {
  const catalogue::Book& stored = book.listed.book;
  json::Object record = book_fields_json(stored);
  if (!stored.shelf_location.empty()) record["shelf_location"] = stored.shelf_location;
  if (stored.sales_rank) record["sales_rank"] = *stored.sales_rank;
  if (stored.staff_pick) record["staff_pick"] = true;
  if (!stored.embargo_date.empty()) record["embargo_date"] = stored.embargo_date;
  if (!stored.protected_fields.empty())
    record["protected_fields"] = json::encode(stored.protected_fields);
  if (!book.cover_url.empty()) record["cover_url"] = book.cover_url;
  record["status"] = std::string(name_of(stored.status));
  record["on_hand"] = book.on_hand;
  record["committed"] = book.committed;
  record["available"] = book.available;
  record["revision"] = book.listed.revision;
  return record;
}

catalogue::BookRow read_book_record(const json::Value& record, const std::string& path_id,
                                    std::vector<http::ProblemError>& errors) {
  catalogue::BookRow row;
  RecordReader reader(&record, "", errors);
  if (!record.is_object()) return row;
  read_plain_members(reader, row);
  read_nested_members(reader, row.book, errors);
  for (const char* read_only : {"on_hand", "committed", "available", "revision"})
    reader.integer(read_only);
  reader.reject_unknown_members();
  if (row.book.id.empty()) row.book.id = path_id;
  if (!path_id.empty() && row.book.id != path_id)
    reader.reject("id", "invalid", "The id of a book cannot change.");
  validate_record(reader, row);
  return row;
}

}  // namespace bookstore::catalogue_routes

#pragma once

#include <string>
#include <vector>

namespace bookstore::suggestions {

// A shorter description, such as "Paperback, good condition", adds little to the embedding.
inline constexpr unsigned kDescriptionBytesMin = 40;

// The catalogue fields of a book that the suggestions service uses.
struct Book {
  std::string id;
  std::string title;
  std::vector<std::string> authors;
  std::vector<std::string> subjects;
  std::string description;  // Loaded only when the book is to be embedded.
  // True if the embedding is based on a description. Not set by every query.
  bool described = false;
  std::string work_id = {};  // Empty for the only offer of its work (catalogue/work.h).
  // As in catalogue::Book. Empty if unknown.
  std::string subtitle = {}, series = {}, volume = {}, language = {};

  friend bool operator==(const Book&, const Book&) = default;
};

}  // namespace bookstore::suggestions

#pragma once

#include <string>
#include <vector>

namespace bookstore::suggestions {

// The catalogue fields of a book that the suggestions service uses.
struct Book {
  std::string id;
  std::string title;
  std::vector<std::string> authors;
  std::vector<std::string> subjects;
  std::string description;  // Loaded only when the book is to be embedded.

  friend bool operator==(const Book&, const Book&) = default;
};

}  // namespace bookstore::suggestions

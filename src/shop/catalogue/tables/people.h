#pragma once

#include <cstddef>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "catalogue/book.h"

// Splits the name lists of a table into people. All functions are pure.
namespace bookstore::catalogue::tables {

// What a comma between names usually means in a file. It decides only the ambiguous cases.
enum class NameStyle { kUnknown, kInverted, kList };

// Infers the style of a file from its unambiguous cells.
class NameSurvey {
 public:
  void add(std::string_view cell);
  NameStyle style() const;

 private:
  size_t inverted_ = 0, lists_ = 0, plain_ = 0;
};

struct Person {
  std::string name;       // With the given name first.
  std::string role = {};  // A name of Role, "author", or empty if the cell states none.
  friend bool operator==(const Person&, const Person&) = default;
};

// Reads text such as "Mann, Thomas, 1875-1955; Ada Reed (Translator); Hale & Sons".
std::vector<Person> read_people(std::string_view cell, NameStyle style);

}  // namespace bookstore::catalogue::tables

#pragma once

#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

#include "suggestions/book.h"

namespace bookstore::suggestions {

// Why a book is suggested. Every part is a fact that can be looked up.
struct Reason {
  enum class Kind {
    kBoughtTogether,    // `buyers` different people bought it and `book_id`, a book of the cart
    kSimilar,           // it is near `book_id`, a book of the cart, by its text or its author
    kBecauseYouBought,  // one of both, and the customer bought `book_id` before
    kPopular,           // `buyers` different people bought it; names no other book
  };
  Kind kind = Kind::kSimilar;
  std::string book_id;
  std::string title;
  int64_t buyers = 0;                 // 0: it is not suggested for who bought it
  std::vector<std::string> subjects;  // that both books have; at most kSubjectsMax
  std::string author;                 // of both books, where no subject is named
  bool next_volume = false;           // it comes right after `book_id` in a series
  friend bool operator==(const Reason&, const Reason&) = default;

  static constexpr size_t kSubjectsMax = 3;  // a reason is read at a glance
};

// "bought_together": the word of the API.
std::string_view to_text(Reason::Kind kind);

// "often bought with Dune (7 customers)", "similar to Dune: science fiction, ecology",
// "by Frank Herbert, like Dune", "the next volume after Berserk 3", "because you bought Dune: 7
// customers bought both".
std::string sentence(const Reason& reason);

// What both books have, as `book` writes it: subjects, or else an author.
Reason similarity_reason(const Book& book, const Book& anchor, bool owned);
// That both are by one author, and whether `book` is the next volume. They have one in common.
Reason author_reason(const Book& book, const Book& anchor, bool owned);
Reason purchase_reason(const Book& anchor, int64_t buyers, bool owned);
Reason popularity_reason(int64_t buyers);

}  // namespace bookstore::suggestions

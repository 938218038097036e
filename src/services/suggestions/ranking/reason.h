#pragma once

#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

#include "suggestions/book.h"

namespace bookstore::suggestions {

// Structured explanation of a recommendation, shown to shoppers. Every field can be verified
// against the orders and the catalogue. `book_id` and `title` identify the anchor, the book that
// the recommendation is based on: a past purchase, or a cart book (in the cart or on the page
// shown).
struct Reason {
  enum class Kind {
    kBoughtTogether,    // `buyers` distinct buyers bought it and the anchor, a cart book.
    kSimilar,           // Related to the anchor, a cart book, by embedding or by author.
    kBecauseYouBought,  // Either of the above; the anchor is a past purchase.
    kPopular,           // `buyers` distinct buyers bought it. There is no anchor.
  };
  Kind kind = Kind::kSimilar;
  std::string book_id;
  std::string title;
  int64_t buyers = 0;                 // 0 if the reason is not based on purchases.
  std::vector<std::string> subjects;  // Shared with the anchor; at most kSubjectsMax.
  std::string author;                 // Shared with the anchor. Set only if `subjects` is empty.
  bool next_volume = false;           // The book directly follows the anchor in a series.
  friend bool operator==(const Reason&, const Reason&) = default;

  static constexpr size_t kSubjectsMax = 3;  // Keeps the text short.
};

// Returns the name used in the HTTP API, such as "bought_together".
std::string_view to_text(Reason::Kind kind);

// Returns the text for shoppers. Examples: "often bought with Dune (7 customers)", "similar to
// Dune: science fiction, ecology", "by Frank Herbert, like Dune", "the next volume after Berserk
// 3", "because you bought Dune: 7 customers bought both".
std::string format_reason(const Reason& reason);

// Builds a reason from the shared subjects, or else a shared author, spelled as in `book`. `owned`
// is true if the anchor is a past purchase.
Reason similarity_reason(const Book& book, const Book& anchor, bool owned);
// Builds a reason from a shared author, which must exist, and records whether `book` is the next
// volume.
Reason author_reason(const Book& book, const Book& anchor, bool owned);
Reason purchase_reason(const Book& anchor, int64_t buyers, bool owned);
Reason popularity_reason(int64_t buyers);

}  // namespace bookstore::suggestions

#include "ids/ids.h"

#include <gtest/gtest.h>

#include <set>

#include "tests/fakes/base/fake_clock.h"

namespace bookstore::ids {
namespace {

TEST(Ids, OrderIdsAreUniqueSortedAndParseable) {
  base::FakeClock clock;
  base::SeededRandom random(1);
  std::set<std::string> seen;
  std::string before;
  for (int i = 0; i < 1000; ++i) {
    const OrderId id = make_order_id(clock, random);
    EXPECT_TRUE(parse_order_id(id.value)) << id.value;
    EXPECT_TRUE(seen.insert(id.value).second);
    EXPECT_GT(id.value, before);
    before = id.value;
    clock.advance(1);
  }
}

TEST(Ids, RejectsMalformedOrderIds) {
  for (const char* text : {"", "ord_", "ord_01J8XYZ", "ord_81J8XYZABCDEFGHJKMNPQRSTVW",
                           "ord_01j8xyzabcdefghjkmnpqrstvw", "ord_01J8XYZABCDEFGHJKMNPQRSTVU",
                           "bok_01J8XYZABCDEFGHJKMNPQRSTVW", "ord_01J8XYZABCDEFGHJKMNPQRSTVW0"}) {
    EXPECT_FALSE(parse_order_id(text)) << text;
  }
}

TEST(Ids, ValidatesBookIds) {
  EXPECT_TRUE(valid_book_id("bk_0001"));
  EXPECT_FALSE(valid_book_id(""));
  EXPECT_FALSE(valid_book_id("a b"));
  EXPECT_FALSE(valid_book_id(std::string(65, 'a')));
}

}  // namespace
}  // namespace bookstore::ids

#include "json/encode.h"

#include <gtest/gtest.h>

#include <map>
#include <optional>
#include <vector>

namespace bookstore::json {
namespace {

enum class Carrier { kPost };
std::string_view to_text(Carrier) {
  return "post";
}

struct Fee {
  std::string currency;
  int64_t minor = 0;
};
BOOST_DESCRIBE_STRUCT(Fee, (), (currency, minor))

struct ParcelId {
  std::string value;
};

struct Parcel {
  ParcelId id;
  Carrier carrier = Carrier::kPost;
  std::vector<Fee> fees;
  std::map<std::string, bool> flags;
  std::string undescribed;
};
BOOST_DESCRIBE_STRUCT(Parcel, (), (id, carrier, fees, flags))

struct Transit {
  base::DurationMs duration_ms = 5;
  std::optional<base::WallMs> sent_at_ms;
};
BOOST_DESCRIBE_STRUCT(Transit, (), (duration_ms, sent_at_ms))

struct Weight {
  int grams = 0;
};
Value encode_json(const Weight& weight) {
  return Value(std::to_string(weight.grams) + " g");
}

TEST(Encode, WritesOnlyDescribedFieldsInTheirOrder) {
  EXPECT_EQ(
      write(encode(Parcel{{"p1"}, Carrier::kPost, {{"EUR", 2}}, {{"gift", true}}, "secret"})),
      R"({"id":"p1","carrier":"post","fees":[{"currency":"EUR","minor":2}],"flags":{"gift":true}})");
}

TEST(Encode, FormatsTimesButNotDurations) {
  EXPECT_EQ(write(encode(Transit{.sent_at_ms = 1})),
            R"({"duration_ms":5,"sent_at":"1970-01-01T00:00:00.001Z"})");
}

TEST(Encode, AbsentFieldIsOmittedOrNull) {
  const std::vector<Transit> unsent(1);
  EXPECT_EQ(write(encode(unsent)), R"([{"duration_ms":5}])");
  EXPECT_EQ(write(encode(unsent, Absent::kNull)), R"([{"duration_ms":5,"sent_at":null}])");
}

TEST(Encode, PrefersTheFunctionOfAType) {
  EXPECT_EQ(encode(Weight{3}), "3 g");
}

}  // namespace
}  // namespace bookstore::json

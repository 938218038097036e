#include "postgres/decode.h"

#include "gmock/gmock.h"
#include "gtest/gtest.h"
#include "tests/fakes/postgres/test_database.h"
#include "tests/harness/assert_ok.h"

namespace bookstore::postgres {
namespace {

struct Amount {
  std::string currency;
  int64_t minor = 0;

  friend bool operator==(const Amount&, const Amount&) = default;
};
BOOST_DESCRIBE_STRUCT(Amount, (), (currency, minor))

struct Sample {
  std::string id;
  Amount total;
  base::WallMs taken_at_ms = 0;
  std::optional<uint32_t> count;
  std::string digest;
};
BOOST_DESCRIBE_STRUCT(Sample, (), (id, total, taken_at_ms, count, digest))

class DecodeTest : public ::testing::Test {
 protected:
  void SetUp() override {
    if (!TestDatabase::available()) GTEST_SKIP() << TestDatabase::kSkipReason;
  }
  static absl::StatusOr<Result> select(const std::string& rest) {
    TestDatabase& database = TestDatabase::shared();
    return database.pool().query({"SELECT " + rest}, {}, database.deadline());
  }
  template <class T>
  static bool is_damaged(const std::string& value) {
    return absl::IsDataLoss(one<T>(select(value)).status());
  }
};

TEST_F(DecodeTest, ReadsFieldsByName) {
  const auto sample = one<Sample>(select(R"(
    'a' AS id, 'EUR' AS currency, 5 AS total_minor, NULL::int AS count, '\x00ff'::bytea AS digest,
    '1970-01-01 01:00:01.0026+01'::timestamptz AS taken_at)"));
  ASSERT_OK(sample);
  EXPECT_EQ(sample->total, (Amount{"EUR", 5}));
  EXPECT_EQ(sample->taken_at_ms, 1'003);
  EXPECT_EQ(sample->count, std::nullopt);
  EXPECT_EQ(sample->digest, std::string("\0\xff", 2));
}

TEST_F(DecodeTest, ValueThatDoesNotFitIsDataLoss) {
  EXPECT_TRUE(is_damaged<std::string>("NULL::text"));
  EXPECT_TRUE(is_damaged<uint32_t>("-1"));
  EXPECT_TRUE(is_damaged<double>("'NaN'::float8"));
  EXPECT_TRUE(is_damaged<int64_t>("'infinity'::timestamptz"));
  EXPECT_TRUE(is_damaged<int64_t>("1 WHERE false"));
  for (const std::string array : {"{a,NULL}", "{{a},{b}}", "[0:0]={a}"})
    EXPECT_TRUE(is_damaged<std::vector<std::string>>("'" + array + "'::text[]")) << array;
}

TEST_F(DecodeTest, DamagedRowIsNamedCountedAndCanBeSkipped) {
  const auto rows = select("* FROM (VALUES (1, 'a'), (NULL, 'b'), (3, 'c')) t (size, sample_id)");
  const uint64_t reads_before = damaged_row_reads();
  EXPECT_EQ(all<int>(rows).status(), absl::DataLossError("damaged row b: size is NULL"));
  EXPECT_THAT(undamaged<int>(rows.value()), ::testing::ElementsAre(1, 3));
  EXPECT_EQ(damaged_row_reads(), reads_before + 2);
}

TEST_F(DecodeTest, FailedStatementIsNotAnEmptyResult) {
  EXPECT_EQ(maybe_one<int>(select("1 WHERE false")).value(), std::nullopt);
  EXPECT_TRUE(absl::IsInvalidArgument(maybe_one<int>(select("1 / 0")).status()));
}

}  // namespace
}  // namespace bookstore::postgres

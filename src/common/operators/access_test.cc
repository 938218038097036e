#include "operators/access.h"

#include <gtest/gtest.h>

#include "base/bytes.h"
#include "crypto/hash.h"
#include "tests/fakes/postgres/test_database.h"
#include "tests/harness/assert_ok.h"

namespace bookstore::operators {
namespace {

using postgres::TestDatabase;

class AccessTest : public ::testing::Test {
 protected:
  void SetUp() override {
    if (!TestDatabase::available()) GTEST_SKIP() << TestDatabase::kSkipReason;
    ASSERT_OK(sql("TRUNCATE operators.token"));
  }
  static postgres::Pool& pool() { return TestDatabase::shared().pool(); }
  static base::Deadline deadline() { return TestDatabase::shared().deadline(); }
  static absl::Status sql(const std::string& text) {
    return pool().query({text}, {}, deadline()).status();
  }
  // A secret consists of 32 copies of one byte.
  Access open(char file_token, const std::string& conninfo = TestDatabase::shared().conninfo()) {
    return Access(conninfo, crypto::Secret(std::string(32, file_token)), key_, clock_, random_);
  }
  static absl::Status create(const std::string& name, char secret) {
    return create_token(
        pool(), {.name = name, .hash = crypto::sha256(std::string(32, secret)), .scopes = {"read"}},
        "user:test", deadline());
  }
  std::optional<Identity> verify(Access& access, char secret) {
    return access.authenticator().verify_token(base::to_hex(std::string(32, secret)),
                                               clock_.wall_ms());
  }
  static std::vector<AuditEntry> entries(const AuditFilter& filter) {
    return read_audit_log(pool(), filter, deadline()).value().entries;
  }

  base::SystemClock clock_;
  base::SystemRandom random_;
  const keys::KeyRing key_{keys::PlatformKey(crypto::Secret(std::string(32, 'k'))), clock_};
};

TEST_F(AccessTest, CreationAndRevocationApplyAfterNextReadAndAreAudited) {
  Access access = open('a');
  ASSERT_OK(create("monitor", 'm'));
  EXPECT_TRUE(absl::IsAlreadyExists(create("monitor", 'n')));
  ASSERT_OK(access.synchronize());
  EXPECT_EQ(verify(access, 'm').value().token.name, "monitor");

  ASSERT_OK(revoke_token(pool(), "monitor", "user:test", deadline()));
  EXPECT_TRUE(absl::IsNotFound(revoke_token(pool(), "monitor", "user:test", deadline())));
  ASSERT_OK(access.synchronize());
  EXPECT_FALSE(verify(access, 'm'));
  const auto logged = entries({.target = "monitor"});
  ASSERT_EQ(logged.size(), 2U);
  EXPECT_EQ(logged[0].action, "token.revoke");
  EXPECT_EQ(logged[1].action, "token.create");
}

TEST_F(AccessTest, NewFileTokenReplacesOldOneWhichStaysRevokedAfterRestart) {
  Access first = open('a'), second = open('b'), restarted = open('a');
  ASSERT_OK(first.start());
  EXPECT_EQ(verify(first, 'a').value().token.scopes, all_scopes());
  ASSERT_OK(second.start());
  ASSERT_OK(restarted.start());
  EXPECT_FALSE(verify(restarted, 'a'));
  EXPECT_TRUE(verify(restarted, 'b'));
}

TEST_F(AccessTest, ReplacedFileTokenRevokesOldOneWithoutRestart) {
  Access access = open('a');
  ASSERT_OK(access.start());
  access.set_file_token(crypto::Secret(std::string(32, 'b')));
  ASSERT_OK(access.synchronize());
  EXPECT_FALSE(verify(access, 'a'));
  EXPECT_TRUE(verify(access, 'b'));
}

TEST_F(AccessTest, SignOutEndsSessionInOtherProcess) {
  Access first = open('a'), second = open('a');
  ASSERT_OK(first.start());
  ASSERT_OK(second.synchronize());
  const Session session = first.begin_session();
  const std::string cookie =
      first.authenticator().issue_cookie(verify(first, 'a')->token, session, clock_.wall_ms());
  EXPECT_TRUE(second.authenticator().verify_cookie(cookie, clock_.wall_ms()));
  first.end_session(session);
  ASSERT_OK(first.synchronize());
  ASSERT_OK(second.synchronize());
  EXPECT_FALSE(second.authenticator().verify_cookie(cookie, clock_.wall_ms()));
}

TEST_F(AccessTest, DuringOutageTokensStayValidAndEntriesWait) {
  Access access = open('a');
  ASSERT_OK(create("during-outage", 'm'));
  ASSERT_OK(access.synchronize());
  ASSERT_OK(sql("ALTER SCHEMA operators RENAME TO unavailable"));
  access.record({.actor = "token:during-outage", .action = "order.retry", .result = "ok"});
  EXPECT_FALSE(access.synchronize().ok());
  EXPECT_TRUE(verify(access, 'm'));
  ASSERT_OK(sql("ALTER SCHEMA unavailable RENAME TO operators"));
  ASSERT_OK(access.synchronize());
  EXPECT_EQ(entries({.actor = "token:during-outage"}).size(), 1U);
  EXPECT_EQ(access.pending_entries(), 0U);
}

TEST_F(AccessTest, StartFailsWithoutDatabase) {
  EXPECT_FALSE(open('a', "host=/nowhere").start().ok());
}

TEST_F(AccessTest, RetriedAppendStoresEntryOnce) {
  const AuditEntry entry{.id = 7, .at_ms = clock_.wall_ms(), .actor = "retried", .result = "ok"};
  for (int i = 0; i < 2; ++i) ASSERT_OK(append_audit_entries(pool(), {&entry, 1}, deadline()));
  EXPECT_EQ(entries({.actor = "retried"}).size(), 1U);
}

TEST_F(AccessTest, AuditLogRejectsChangesAndDeletesOnlyEntriesOlderThan400Days) {
  ASSERT_OK(
      sql("INSERT INTO operators.audit_entry (at, actor, action, target, result) "
          "SELECT now() - days * interval '1 day', 'aged', 'a.b', days, 'ok' "
          "FROM unnest('{399,401}'::int[]) days"));
  for (const char* change : {"UPDATE operators.audit_entry SET actor = ''",
                             "DELETE FROM operators.audit_entry", "TRUNCATE operators.audit_entry"})
    EXPECT_TRUE(absl::IsPermissionDenied(sql(change))) << change;
  ASSERT_OK(open('a').synchronize());
  const auto kept = entries({.actor = "aged"});
  ASSERT_EQ(kept.size(), 1U);
  EXPECT_EQ(kept[0].target, "399");
}

}  // namespace
}  // namespace bookstore::operators

#include "cli/recovery/reconcile_members.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "tests/harness/assert_ok.h"

namespace bookstore::cli::reconcile {
namespace {

using executor_client::MemberStatus;

constexpr char kOwnId[] = "00000000000000aa-5";
const cluster_record::ClusterRow kRecorded{.id = kOwnId, .phase = cluster_record::Phase::kActive};

MemberStatus member_with(uint64_t id, const std::string& cluster_id, bool leader = false) {
  contracts::executor::StatusReply status;
  status.set_member(id);
  status.set_cluster_id(cluster_id);
  status.set_has_log(!cluster_id.empty());
  status.set_leader(leader);
  status.set_term(id);
  status.set_last_index(10 * id);
  return {"m" + std::to_string(id), status};
}

const MemberStatus kStoppedMember{"m9", absl::UnavailableError("refused")};

TEST(ReconcileSurvey, ForeignLeaderIsNamedAndIgnored) {
  const Survey survey =
      survey_members(kRecorded, {member_with(1, ""), member_with(2, "00000000000000aa-7"),
                                 member_with(3, "00000000000000bb-9", true)});
  EXPECT_THAT(survey.logs, testing::ElementsAre("m2"));
  EXPECT_THAT(survey.warnings, testing::ElementsAre(testing::HasSubstr("m3")));
  EXPECT_EQ(survey.leader, "");
  EXPECT_EQ(survey.known.expected_voters, 2u);
  EXPECT_EQ(survey.known.highest_term, 2u);
  EXPECT_EQ(survey.known.highest_index, 20u);
  EXPECT_EQ(survey.known.newest_id->generation, 7);
}

TEST(ReconcileSurvey, CheckoutIsOpenOnlyIfLeaderAndDatabaseAgree) {
  cluster_record::ClusterRow restored = kRecorded;
  restored.closed_code = cluster_record::kRestored;
  EXPECT_TRUE(survey_members(kRecorded, {member_with(1, kOwnId, true)}).checkout_open());
  EXPECT_FALSE(survey_members(restored, {member_with(1, kOwnId, true)}).checkout_open());
  EXPECT_FALSE(survey_members(kRecorded, {member_with(1, kOwnId)}).checkout_open());
  EXPECT_FALSE(
      survey_members(kRecorded, {member_with(1, "00000000000000aa-7", true)}).checkout_open());
}

TEST(ReconcileSurvey, EachSituationPermitsTheRightCommand) {
  const auto permitted = [](const std::vector<MemberStatus>& members) {
    const Survey survey = survey_members(kRecorded, members);
    return std::string(check_survey(survey, false).ok() ? "reconcile " : "") +
           (check_survey(survey, true).ok() ? "force-new" : "");
  };
  EXPECT_EQ(permitted({member_with(1, kOwnId, true), kStoppedMember}), "reconcile ");
  EXPECT_EQ(permitted({member_with(1, kOwnId), member_with(2, "")}), "reconcile force-new");
  EXPECT_EQ(permitted({member_with(1, kOwnId), kStoppedMember}), "force-new");
  EXPECT_EQ(permitted({member_with(1, "")}), "force-new");
  EXPECT_EQ(permitted({}), "force-new");
}

TEST(ReconcileSurvey, RestoredDatabaseIsReconciledWithoutALogIfAllMembersRespond) {
  cluster_record::ClusterRow restored = kRecorded;
  restored.closed_code = cluster_record::kRestored;
  EXPECT_OK(check_survey(survey_members(restored, {member_with(1, "")}), false));
  EXPECT_FALSE(check_survey(survey_members(restored, {kStoppedMember}), false).ok());
}

TEST(ReconcileSurvey, ClusterThatHasNotStartedIsReconciledWithoutALog) {
  cluster_record::ClusterRow restored = kRecorded;
  restored.phase = cluster_record::Phase::kPending;
  restored.closed_code = cluster_record::kProviderAhead;
  EXPECT_OK(check_survey(survey_members(restored, {member_with(1, "")}), false));
  EXPECT_FALSE(check_survey(survey_members(restored, {kStoppedMember}), false).ok());
}

}  // namespace
}  // namespace bookstore::cli::reconcile

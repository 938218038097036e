#include "executor_client/submission.h"

#include <gtest/gtest.h>

#include <string>

#include "base/random.h"

namespace bookstore::executor_client {
namespace {

using Outcome = Submission::Outcome;
using Kind = Submission::Step::Kind;
using Step = Submission::Step;

constexpr base::SteadyMs kStart = 1'000;
constexpr Submission::Config kThree{.members = 3, .deadline_ms = kStart + 2'000};
constexpr Submission::Config kSingleNode{.members = 1, .deadline_ms = kStart + 2'000};

std::vector<std::optional<Submission::Probe>> no_replies(size_t members) {
  return std::vector<std::optional<Submission::Probe>>(members);
}

TEST(Submission, CachedLeaderIsUsedWithoutProbe) {
  Submission submission(kThree);
  const Step step = submission.start(2, kStart);
  EXPECT_EQ(step.kind, Kind::kSubmit);
  EXPECT_EQ(step.member, 2u);
  EXPECT_EQ(submission.submitted(Outcome::kAccepted, {}, kStart + 5).kind, Kind::kAccepted);
}

TEST(Submission, PrefersLeaderWithHighestTerm) {
  Submission submission(kThree);
  ASSERT_EQ(submission.start({}, kStart).kind, Kind::kProbe);
  const Step step = submission.probed(
      {Submission::Probe{true, 4}, Submission::Probe{true, 7}, std::nullopt}, kStart + 1);
  EXPECT_EQ(step.kind, Kind::kSubmit);
  EXPECT_EQ(step.member, 1u);
}

TEST(Submission, RejectsAfterLeaderWaitWithoutLeader) {
  Submission submission(kThree);
  base::SteadyMs now_ms = kStart;
  Step step = submission.start({}, now_ms);
  int probes = 0;
  while (!step.final()) {
    if (step.kind == Kind::kProbe) {
      ++probes;
      step = submission.probed(no_replies(3), now_ms);
    } else {
      ASSERT_EQ(step.kind, Kind::kPause);
      ASSERT_GT(step.pause_ms, 0);
      now_ms += step.pause_ms;
      step = submission.paused(now_ms);
    }
  }
  EXPECT_EQ(step.kind, Kind::kRejected);
  EXPECT_EQ(step.rejection, "no_leader");
  EXPECT_EQ(now_ms, kStart + 700);
  EXPECT_GE(probes, 5);
  EXPECT_LE(probes, 10) << "pauses must back off";
}

TEST(Submission, DoesNotFollowLeaderHintsInLoop) {
  Submission submission(kThree);
  ASSERT_EQ(submission.start(0, kStart).kind, Kind::kSubmit);
  const Step hinted = submission.submitted(Outcome::kNotLeader, 1, kStart);
  ASSERT_EQ(hinted.kind, Kind::kSubmit);
  EXPECT_EQ(hinted.member, 1u);
  EXPECT_EQ(submission.submitted(Outcome::kNotLeader, 0, kStart).kind, Kind::kPause);
  EXPECT_EQ(submission.paused(kStart + 20).kind, Kind::kProbe);
}

TEST(Submission, IgnoresHintForUnknownMember) {
  Submission submission(kThree);
  submission.start(0, kStart);
  EXPECT_EQ(submission.submitted(Outcome::kNotLeader, 3, kStart).kind, Kind::kPause);
}

TEST(Submission, QueueFullAndExpiredAreFinal) {
  for (const auto& [outcome, rejection] :
       {std::pair{Outcome::kQueueFull, "queue_full"}, std::pair{Outcome::kExpired, "expired"}}) {
    Submission submission(kThree);
    submission.start(0, kStart);
    const Step step = submission.submitted(outcome, {}, kStart);
    EXPECT_EQ(step.kind, Kind::kRejected);
    EXPECT_EQ(step.rejection, rejection);
  }
}

TEST(Submission, DiskFullIsFinalOnlyForSingleNode) {
  Submission alone(kSingleNode);
  alone.start(0, kStart);
  const Step step = alone.submitted(Outcome::kDiskFull, {}, kStart);
  EXPECT_EQ(step.kind, Kind::kRejected);
  EXPECT_EQ(step.rejection, "disk_full");
  Submission cluster(kThree);
  cluster.start(0, kStart);
  EXPECT_EQ(cluster.submitted(Outcome::kDiskFull, {}, kStart).kind, Kind::kPause);
}

TEST(Submission, SubmitWithoutReplyIsPolledUntilDeadlineThenUnknown) {
  Submission submission(kThree);
  base::SteadyMs now_ms = kStart;
  submission.start(0, now_ms);
  Step step = submission.submitted(std::nullopt, {}, now_ms);
  while (!step.final()) {
    if (step.kind == Kind::kQuery) {
      step = submission.queried(false, {}, now_ms);
    } else {
      ASSERT_EQ(step.kind, Kind::kPause);
      now_ms += step.pause_ms;
      step = submission.paused(now_ms);
    }
  }
  EXPECT_EQ(step.kind, Kind::kUnknown);
  EXPECT_EQ(now_ms, kThree.deadline_ms);
}

TEST(Submission, SubmitWithoutReplyIsKnownOnceFound) {
  Submission submission(kThree);
  submission.start(0, kStart);
  ASSERT_EQ(submission.submitted(std::nullopt, {}, kStart).kind, Kind::kQuery);
  ASSERT_EQ(submission.queried(false, {}, kStart).kind, Kind::kPause);
  ASSERT_EQ(submission.paused(kStart + 20).kind, Kind::kQuery);
  EXPECT_EQ(submission.queried(true, {}, kStart + 25).kind, Kind::kAlreadyAccepted);
}

TEST(Submission, ResendsToLaterLeaderThatLacksOrder) {
  Submission submission(kThree);
  submission.start(0, kStart);
  ASSERT_EQ(submission.submitted(std::nullopt, {}, kStart).kind, Kind::kQuery);
  const Step again = submission.queried(false, 2, kStart + 400);
  ASSERT_EQ(again.kind, Kind::kSubmit);
  EXPECT_EQ(again.member, 2u);
  // The first Submit may still arrive, so a full queue proves nothing.
  EXPECT_EQ(submission.submitted(Outcome::kQueueFull, {}, kStart + 401).kind, Kind::kPause);
  EXPECT_EQ(submission.paused(kStart + 420).kind, Kind::kQuery);
}

TEST(Submission, StopIsUnknownOnlyWhileSubmitIsInFlight) {
  Submission submission(kThree);
  submission.start({}, kStart);
  EXPECT_EQ(submission.stopped().kind, Kind::kRejected);
  submission.probed({Submission::Probe{true, 1}, std::nullopt, std::nullopt}, kStart);
  EXPECT_EQ(submission.stopped().kind, Kind::kUnknown);
}

// Runs against an executor that behaves randomly. After a Submit without a reply, the result must
// not be a rejection (except `expired`, which holds for every attempt), and the Submit may be
// resent only to a later leader that lacks the order. Every submission must terminate.
TEST(Submission, NeverRejectsOrderThatMayBeInLog) {
  constexpr Outcome kOutcomes[] = {
      Outcome::kAccepted,  Outcome::kAlreadyAccepted, Outcome::kNotLeader,
      Outcome::kNotLeader, Outcome::kNotLeader,       Outcome::kQueueFull,
      Outcome::kExpired,   Outcome::kDiskFull,        Outcome::kClosed};
  for (uint64_t seed = 0; seed < 20'000; ++seed) {
    base::SeededRandom random(seed);
    const auto chance = [&](uint64_t percent) { return random.below(100) < percent; };
    const size_t members = 1 + random.below(5);
    const Submission::Config config{
        .members = members,
        .deadline_ms = kStart + static_cast<base::SteadyMs>(random.below(1'500))};
    Submission submission(config);
    base::SteadyMs now_ms = kStart;
    bool reply_lost = false, may_send = true, expired = false;
    Step step = submission.start(
        chance(50) ? std::optional<size_t>(random.below(members)) : std::nullopt, now_ms);
    int steps = 0;
    while (!step.final()) {
      ASSERT_LT(++steps, 2'000) << "seed " << seed;
      now_ms += static_cast<base::SteadyMs>(random.below(30));
      switch (step.kind) {
        case Kind::kProbe: {
          auto probes = no_replies(members);
          for (auto& probe : probes) {
            if (chance(60)) probe = Submission::Probe{chance(40), random.below(5)};
          }
          step = submission.probed(probes, now_ms);
          break;
        }
        case Kind::kSubmit: {
          ASSERT_TRUE(!reply_lost || may_send) << "seed " << seed;
          may_send = false;
          ASSERT_LT(step.member, members);
          if (chance(20)) {
            step = submission.not_sent(now_ms);
          } else if (chance(30)) {
            reply_lost = true;
            step = submission.submitted(std::nullopt, {}, now_ms);
          } else {
            const Outcome outcome = kOutcomes[random.below(std::size(kOutcomes))];
            expired = outcome == Outcome::kExpired;
            step = submission.submitted(outcome, random.below(members + 1), now_ms);
          }
          break;
        }
        case Kind::kQuery:
          may_send = chance(10);
          step = submission.queried(
              chance(10), may_send ? std::optional<size_t>(random.below(members)) : std::nullopt,
              now_ms);
          break;
        default:
          now_ms += step.pause_ms;
          step = submission.paused(now_ms);
      }
    }
    ASSERT_FALSE(reply_lost && !expired && step.kind == Kind::kRejected) << "seed " << seed;
    ASSERT_FALSE(!reply_lost && step.kind == Kind::kUnknown) << "seed " << seed;
    ASSERT_EQ(step.kind == Kind::kRejected, !step.rejection.empty());
  }
}

}  // namespace
}  // namespace bookstore::executor_client

#pragma once

#include <string>
#include <vector>

#include "absl/status/statusor.h"
#include "cli/recovery/reconcile_members.h"
#include "cli/recovery/reconcile_plan.h"
#include "postgres/pool.h"
#include "rpc/client.h"

namespace bookstore::cli::reconcile {

// The steps of `reconcile` and `cluster force-new`. Every call blocks. Not thread-safe.
class Procedure {
 public:
  struct Config {
    std::vector<std::string> members;  // HOST:PORT or DNS names; may be empty with `force_new`
    std::string payment;               // HOST:PORT
    bool force_new = false;
    bool accept_provider_loss = false;  // continue although the provider lacks approved operations
  };
  struct Assessment {
    Survey survey;
    Plan plan;
  };

  // `pool` must outlive the procedure.
  Procedure(postgres::Pool& pool, Config config);

  // Reads the provider, the logs and the database, and makes the plan. Changes nothing. Returns
  // FailedPrecondition if the other of the two commands is needed, or if the provider lacks
  // operations that the database records as approved.
  absl::StatusOr<Assessment> assess();

  // Fences the cluster, makes the plan again, applies it and begins a new cluster. Returns the
  // cluster's id and updates `assessment`. After an error, checkout may remain closed with the code
  // `reconciling` until the procedure is repeated.
  absl::StatusOr<std::string> apply(Assessment& assessment);

  // Returns DeadlineExceeded unless the cluster with this id accepts orders within a minute. Then
  // waits up to 10 s for the responding members to become voters.
  absl::Status wait_until_open(const std::string& cluster_id);

 private:
  std::vector<executor_client::MemberStatus> member_statuses();
  // Repeats the survey until `done` returns true or the timeout passes, and returns the last one.
  absl::StatusOr<Survey> survey_until(bool (*done)(const Survey&), base::DurationMs timeout_ms);
  absl::Status read_provider(Records& records);
  absl::StatusOr<Plan> read_and_plan(Survey& survey);
  // Returns whether the plan has any voids.
  absl::StatusOr<bool> void_authorisations(const Plan& plan);
  base::Deadline after(base::DurationMs duration_ms) const {
    return base::Deadline::after(pool_.clock(), duration_ms);
  }

  postgres::Pool& pool_;
  Config config_;
  base::SystemRandom random_;
  rpc::Client payment_;
};

}  // namespace bookstore::cli::reconcile

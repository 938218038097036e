#pragma once

#include <cstddef>
#include <string>

#include "contracts/methods.h"
#include "fraud_detection/active_rules.h"
#include "fraud_detection/state/assessment_writer.h"
#include "fraud_detection/state/stored_state.h"
#include "fraud_detection/subject_keys.h"
#include "rpc/server.h"

namespace bookstore::fraud_detection {

// The FraudAdmin gRPC service, which fraud_detection.proto describes. Its handlers block on the
// database and run on the server's worker threads, so they do not delay scoring. Thread-safe.
class AdminService {
 public:
  // The server must accept requests of this size, which 5,000 labels can reach.
  static constexpr size_t kRequestBytesMax = 4 << 20;

  // All of these must outlive the service, and the service must outlive the server.
  struct Dependencies {
    postgres::Pool& pool;
    const SubjectKeys& keys;
    const ActiveRules& rules;
    StoredState& stored;
    AssessmentWriter& writer;
  };
  explicit AdminService(Dependencies dependencies);

  void register_on(rpc::Server& server);

 private:
  absl::StatusOr<contracts::fraud::GetAssessmentReply> get_assessment(
      const contracts::fraud::GetAssessmentRequest& request, base::Deadline deadline);
  absl::StatusOr<contracts::fraud::PutLabelsReply> put_labels(
      const contracts::fraud::PutLabelsRequest& request, base::Deadline deadline);
  absl::StatusOr<contracts::fraud::WithdrawLabelReply> withdraw_label(
      const contracts::fraud::WithdrawLabelRequest& request, base::Deadline deadline);
  absl::StatusOr<contracts::fraud::ListLabelsReply> list_labels(
      const contracts::fraud::ListLabelsRequest& request, base::Deadline deadline);
  absl::StatusOr<contracts::fraud::PutListEntryReply> put_list_entry(
      const contracts::fraud::PutListEntryRequest& request, base::Deadline deadline);
  absl::StatusOr<contracts::fraud::RemoveListEntryReply> remove_list_entry(
      const contracts::fraud::RemoveListEntryRequest& request, base::Deadline deadline);
  absl::StatusOr<contracts::fraud::ListEntriesReply> list_entries(
      const contracts::fraud::ListEntriesRequest& request, base::Deadline deadline);
  absl::StatusOr<contracts::fraud::ListModelsReply> list_models(
      const contracts::fraud::ListModelsRequest& request, base::Deadline deadline);
  absl::StatusOr<contracts::fraud::PromoteModelReply> promote_model(
      const contracts::fraud::PromoteModelRequest& request, base::Deadline deadline);
  absl::StatusOr<contracts::fraud::DemoteModelReply> demote_model(
      const contracts::fraud::DemoteModelRequest& request, base::Deadline deadline);

  // Returns the key of the subject that a valid request names.
  absl::StatusOr<SubjectKey> key_of(const contracts::fraud::PutListEntryRequest& request,
                                    base::Deadline deadline);
  // Explains how `candidate` beats the current scorer on later orders, or returns
  // `model_not_better`.
  absl::StatusOr<std::string> check_is_better(const Model& candidate);

  postgres::Pool& pool_;
  const SubjectKeys& keys_;
  const ActiveRules& rules_;
  StoredState& stored_;
  AssessmentWriter& writer_;
};

}  // namespace bookstore::fraud_detection

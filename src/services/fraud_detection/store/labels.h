#pragma once

#include <optional>
#include <span>
#include <string>
#include <vector>

#include "absl/status/statusor.h"
#include "base/deadline.h"
#include "contracts/methods.h"
#include "fraud_detection/labels/evidence.h"
#include "postgres/pool.h"

// The table fraud.label. fraud_detection.proto describes the messages.
namespace bookstore::fraud_detection::store {

struct NewLabel {
  contracts::fraud::Label label;
  // Used only if the order has no assessment.
  SubjectKey email = kNoSubject, address = kNoSubject, recipient = kNoSubject;
};
enum class PutMode { kApply, kDryRun };

// Checks the labels and stores all of them, or none if the reply has errors. A label with the
// outcome and source of the stored one keeps the stored time unless it states another. A review
// cannot replace a fraud label of another source. A new or changed fraud label deletes the allow
// entries of the order's card and e-mail address.
absl::StatusOr<contracts::fraud::PutLabelsReply> put_labels(postgres::Pool& pool,
                                                            std::span<const NewLabel> labels,
                                                            PutMode mode, base::Deadline deadline);

// These return the order's label, or nullopt if it has none. The second also deletes it.
absl::StatusOr<std::optional<contracts::fraud::Label>> read_label(postgres::Pool& pool,
                                                                  const std::string& order_id,
                                                                  base::Deadline deadline);
absl::StatusOr<std::optional<contracts::fraud::Label>> withdraw_label(postgres::Pool& pool,
                                                                      const std::string& order_id,
                                                                      base::Deadline deadline);

// Returns up to `limit` labels of the orders before the order id `cursor`, or of the newest orders
// if that is empty. Here and above, a damaged label is returned with its `damage`.
absl::StatusOr<contracts::fraud::ListLabelsReply> list_labels(postgres::Pool& pool,
                                                              const std::string& cursor,
                                                              size_t limit,
                                                              base::Deadline deadline);

// Returns the `limit` fraud labels that became known last, with the subjects of their orders.
absl::StatusOr<std::vector<ConfirmedFraud>> read_confirmed_frauds(postgres::Pool& pool,
                                                                  size_t limit,
                                                                  base::Deadline deadline);

}  // namespace bookstore::fraud_detection::store

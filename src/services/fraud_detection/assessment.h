#pragma once

#include "fraud_detection/learning/model.h"
#include "fraud_detection/scorer.h"

namespace bookstore::fraud_detection {

// The final decision on an order, which the service and the backtest both use. It depends only on
// its arguments, so it can be repeated on a stored feature vector.
//
// The value and the contributions are always those of `model` or, if that is null, of the rules.
// So is the verdict, unless one of these cases forces it. The first that applies sets `forced_by`:
//  1. A subject of the order is on the block list: reject, by `blocked_SUBJECT`.
//  2. The card is on the allow list, or the e-mail is and the card is known for it: approve, by
//     `allowed_card` or `allowed_email`. Any other allow list entry only hides the history of its
//     subject (features_of()), because anyone can enter that subject.
//  3. The rules reject and the model does not: reject. A model sees no labels for the card testing
//     that the rules reject.
//  4. The model approves, but the rules with a condition beyond its training data hold the order:
//     review.
// A stranger can cause fraud labels and counts on any subject but the card. A rejection is
// therefore reduced to a review if it depends on such labels or, for a model, on such counts.
// Thread-safe.
Score assess(const Features& features, const RuleSet& rules, const Model* model = nullptr);

}  // namespace bookstore::fraud_detection

#include "fraud_detection/admin/admin_service.h"

#include <algorithm>
#include <vector>

#include "absl/strings/ascii.h"
#include "absl/strings/numbers.h"
#include "base/status.h"
#include "fraud_detection/evaluation/backtest.h"
#include "fraud_detection/learning/model_file.h"
#include "fraud_detection/store/examples.h"
#include "fraud_detection/store/labels.h"
#include "fraud_detection/store/lists.h"
#include "ids/ids.h"
#include "rpc/call_context.h"

namespace bookstore::fraud_detection {
namespace {

namespace fraud = contracts::fraud;

constexpr int kLabelsPerRequestMax = 5'000;
constexpr size_t kAdminPageDefault = 100;
constexpr size_t kAdminPageMax = 1'000;
constexpr size_t kNoteBytesMax = 500;

absl::Status invalid_request(std::string_view message) {
  return rpc::make_error(absl::StatusCode::kInvalidArgument, "invalid_request", message);
}
absl::Status not_found(std::string_view code, std::string_view message) {
  return rpc::make_error(absl::StatusCode::kNotFound, code, message);
}
absl::Status refused(std::string_view code, std::string_view message) {
  return rpc::make_error(absl::StatusCode::kFailedPrecondition, code, message);
}
absl::Status no_assessment() {
  return not_found("subject_not_found", "no fraud assessment is stored for this order");
}

absl::Status check_order_id(const std::string& text, const std::string& field) {
  return ids::parse_order_id(text) ? absl::OkStatus()
                                   : invalid_request(field + " must be an order id");
}

absl::StatusOr<size_t> page_size(uint32_t limit) {
  if (limit > kAdminPageMax) return invalid_request("limit must be at most 1000");
  return limit == 0 ? kAdminPageDefault : size_t{limit};
}

absl::Status check_entry(const fraud::PutListEntryRequest& request, base::WallMs now_ms) {
  if (request.list() != fraud::LIST_KIND_BLOCK && request.list() != fraud::LIST_KIND_ALLOW)
    return invalid_request("list must be block or allow");
  if (request.subject() == fraud::SUBJECT_UNSPECIFIED || !fraud::Subject_IsValid(request.subject()))
    return invalid_request("subject must be card, email, address, network or recipient");
  if (request.expires_at_ms() <= now_ms || request.expires_at_ms() > now_ms + store::kRetentionMs)
    return invalid_request("the expiry must be in the future, by at most 396 days");
  if (request.note().size() > kNoteBytesMax || request.note().find('\0') != std::string::npos)
    return invalid_request("note must be text of at most 500 bytes");
  if (request.order_id().empty() == request.value().empty())
    return invalid_request("exactly one of order_id and value is required");
  if (request.value().empty()) return check_order_id(request.order_id(), "order_id");
  // An entry without an order could not be found when its customer is erased.
  if (request.list() == fraud::LIST_KIND_ALLOW)
    return invalid_request("an entry of the allow list must be taken from an order");
  return absl::OkStatus();
}

}  // namespace

AdminService::AdminService(Dependencies dependencies)
    : pool_(dependencies.pool),
      keys_(dependencies.keys),
      rules_(dependencies.rules),
      stored_(dependencies.stored),
      writer_(dependencies.writer) {}

void AdminService::register_on(rpc::Server& server) {
  const auto reads = [&](const auto& method, auto handler) {
    server.handle(method, [this, handler](rpc::ServerCall& call, const auto& request) {
      return (this->*handler)(request, call.deadline());
    });
  };
  // The change is committed even if the refresh fails, and the next poll then applies it.
  const auto changes = [&](const auto& method, auto handler) {
    server.handle(method, [this, handler](rpc::ServerCall& call, const auto& request) {
      auto reply = (this->*handler)(request, call.deadline());
      if (reply.ok()) stored_.refresh(call.deadline()).IgnoreError();
      return reply;
    });
  };
  reads(fraud::kGetAssessment, &AdminService::get_assessment);
  changes(fraud::kPutLabels, &AdminService::put_labels);
  changes(fraud::kWithdrawLabel, &AdminService::withdraw_label);
  reads(fraud::kListLabels, &AdminService::list_labels);
  changes(fraud::kPutListEntry, &AdminService::put_list_entry);
  changes(fraud::kRemoveListEntry, &AdminService::remove_list_entry);
  reads(fraud::kListEntries, &AdminService::list_entries);
  reads(fraud::kListModels, &AdminService::list_models);
  changes(fraud::kPromoteModel, &AdminService::promote_model);
  changes(fraud::kDemoteModel, &AdminService::demote_model);
}

absl::StatusOr<fraud::GetAssessmentReply> AdminService::get_assessment(
    const fraud::GetAssessmentRequest& request, base::Deadline deadline) {
  BOOKSTORE_RETURN_IF_ERROR(check_order_id(request.order_id(), "order_id"));
  writer_.flush(deadline).IgnoreError();  // Reading works even if the disk is full.
  BOOKSTORE_ASSIGN_OR_RETURN(const auto stored,
                             store::read_assessment(pool_, request.order_id(), deadline));
  BOOKSTORE_ASSIGN_OR_RETURN(const auto label,
                             store::read_label(pool_, request.order_id(), deadline));
  fraud::GetAssessmentReply reply;
  if (label) *reply.mutable_label() = *label;
  if (!stored) return reply;
  fraud::Assessment& assessment = *reply.mutable_assessment();
  assessment.set_ordered_at_ms(stored->at_ms);
  *assessment.mutable_active() = stored->active;
  if (stored->shadow) *assessment.mutable_shadow() = *stored->shadow;
  for (size_t subject = 0; subject < kSubjectCount; ++subject) {
    if (stored->keys[subject] != kNoSubject)
      assessment.add_subjects(static_cast<fraud::Subject>(subject + 1));
  }
  return reply;
}

absl::StatusOr<fraud::PutLabelsReply> AdminService::put_labels(
    const fraud::PutLabelsRequest& request, base::Deadline deadline) {
  if (request.labels_size() > kLabelsPerRequestMax)
    return invalid_request("a request may contain at most 5000 labels");
  std::vector<store::NewLabel> labels;
  for (const fraud::NewLabel& one : request.labels()) {
    labels.push_back({.label = one.label(),
                      .email = keys_.email(one.customer_email()),
                      .address = keys_.address(one.billing_address()),
                      .recipient = keys_.recipient(one.recipient_name(), one.shipping_address())});
  }
  BOOKSTORE_RETURN_IF_ERROR(writer_.flush(deadline));
  return store::put_labels(pool_, labels,
                           request.dry_run() ? store::PutMode::kDryRun : store::PutMode::kApply,
                           deadline);
}

absl::StatusOr<fraud::WithdrawLabelReply> AdminService::withdraw_label(
    const fraud::WithdrawLabelRequest& request, base::Deadline deadline) {
  BOOKSTORE_RETURN_IF_ERROR(check_order_id(request.order_id(), "order_id"));
  BOOKSTORE_ASSIGN_OR_RETURN(const auto label,
                             store::withdraw_label(pool_, request.order_id(), deadline));
  if (!label) return not_found("label_not_found", "this order has no label");
  fraud::WithdrawLabelReply reply;
  *reply.mutable_label() = *label;
  return reply;
}

absl::StatusOr<fraud::ListLabelsReply> AdminService::list_labels(
    const fraud::ListLabelsRequest& request, base::Deadline deadline) {
  BOOKSTORE_ASSIGN_OR_RETURN(const size_t limit, page_size(request.limit()));
  // The cursor is a stored order id, which may be malformed. PostgreSQL text cannot contain NUL.
  if (request.cursor().find('\0') != std::string::npos)
    return invalid_request("cursor must be the next_cursor of the previous page");
  return store::list_labels(pool_, request.cursor(), limit, deadline);
}

absl::StatusOr<SubjectKey> AdminService::key_of(const fraud::PutListEntryRequest& request,
                                                base::Deadline deadline) {
  if (!request.value().empty()) {
    const std::string value = base::str(absl::StripAsciiWhitespace(request.value()));
    if (request.subject() == fraud::SUBJECT_EMAIL) {
      if (value.find('@') == std::string::npos)
        return invalid_request("value must be an e-mail address");
      return keys_.email(value);
    }
    if (request.subject() != fraud::SUBJECT_NETWORK)
      return invalid_request("a card, address or recipient must be taken from an order");
    const auto ip = base::IpAddress::parse(value);
    if (!ip || ip->is_local()) return invalid_request("value must be a public IP address");
    return keys_.network(*ip);
  }
  BOOKSTORE_RETURN_IF_ERROR(writer_.flush(deadline));
  BOOKSTORE_ASSIGN_OR_RETURN(const auto stored,
                             store::read_assessment(pool_, request.order_id(), deadline));
  if (!stored) return no_assessment();
  const auto subject = static_cast<size_t>(request.subject() - 1);
  if (stored->keys[subject] != kNoSubject) return stored->keys[subject];
  return not_found("subject_not_found",
                   "no " + std::string(kSubjectNames[subject]) +
                       " is stored for this order; test cards and local networks are not stored, "
                       "and only a gift has a recipient");
}

absl::StatusOr<fraud::PutListEntryReply> AdminService::put_list_entry(
    const fraud::PutListEntryRequest& request, base::Deadline deadline) {
  BOOKSTORE_RETURN_IF_ERROR(check_entry(request, pool_.clock().wall_ms()));
  store::StoredEntry added{.key_id = keys_.id()};
  BOOKSTORE_ASSIGN_OR_RETURN(added.key, key_of(request, deadline));
  added.entry.set_list(request.list());
  added.entry.set_subject(request.subject());
  added.entry.set_order_id(request.order_id());
  added.entry.set_note(request.note());
  added.entry.set_created_by(request.created_by());
  added.entry.set_expires_at_ms(request.expires_at_ms());
  const auto stored = store::put_list_entry(pool_, added, deadline);
  if (absl::IsAlreadyExists(stored.status()))
    return refused("already_blocked", base::view(stored.status().message()));
  if (!stored.ok()) return absl::IsNotFound(stored.status()) ? no_assessment() : stored.status();
  if (!*stored) return refused("list_full", "the lists hold 10000 entries; remove some first");
  fraud::PutListEntryReply reply;
  *reply.mutable_entry() = (*stored)->entry;
  return reply;
}

absl::StatusOr<fraud::RemoveListEntryReply> AdminService::remove_list_entry(
    const fraud::RemoveListEntryRequest& request, base::Deadline deadline) {
  BOOKSTORE_ASSIGN_OR_RETURN(const auto removed,
                             store::remove_list_entry(pool_, request.id(), deadline));
  if (!removed) return not_found("list_entry_not_found", "there is no list entry with this id");
  fraud::RemoveListEntryReply reply;
  *reply.mutable_entry() = removed->entry;
  return reply;
}

absl::StatusOr<fraud::ListEntriesReply> AdminService::list_entries(
    const fraud::ListEntriesRequest& request, base::Deadline deadline) {
  BOOKSTORE_ASSIGN_OR_RETURN(const size_t limit, page_size(request.limit()));
  int64_t before_id = INT64_MAX;
  if (!request.cursor().empty() && !absl::SimpleAtoi(request.cursor(), &before_id))
    return invalid_request("cursor must be the next_cursor of the previous page");
  BOOKSTORE_ASSIGN_OR_RETURN(const auto entries,
                             store::read_list_entries(pool_, before_id, limit + 1, deadline));
  const uint64_t key_id = keys_.id();
  fraud::ListEntriesReply reply;
  for (size_t i = 0; i < std::min(limit, entries.size()); ++i) {
    fraud::ListEntry& entry = *reply.add_entries() = entries[i].entry;
    entry.set_key_replaced(entries[i].key_id != key_id);
  }
  if (entries.size() > limit) reply.set_next_cursor(std::to_string(entries[limit - 1].entry.id()));
  return reply;
}

absl::StatusOr<fraud::ListModelsReply> AdminService::list_models(const fraud::ListModelsRequest&,
                                                                 base::Deadline deadline) {
  BOOKSTORE_ASSIGN_OR_RETURN(const auto models, store::read_models(pool_, deadline));
  fraud::ListModelsReply reply;
  reply.set_rules_version(rules_.rules()->version);
  for (const store::StoredModel& model : models) {
    fraud::ModelSummary& summary = *reply.add_models();
    summary.set_version(model.version);
    summary.set_state(model.state);
    summary.set_created_by(model.created_by);
    summary.set_created_at_ms(model.created_at_ms);
    summary.set_state_changed_at_ms(model.state_changed_at_ms);
    const auto parsed = parse_model(model.document);
    summary.set_error(base::str(parsed.status().message()));
    if (!parsed.ok()) continue;
    summary.set_trained_orders(static_cast<int64_t>(parsed->trained_on.orders));
    summary.set_trained_frauds(static_cast<int64_t>(parsed->trained_on.frauds));
    summary.set_trained_until_ms(parsed->trained_on.last_ms);
  }
  return reply;
}

absl::StatusOr<std::string> AdminService::check_is_better(const Model& candidate) {
  BOOKSTORE_ASSIGN_OR_RETURN(
      const auto orders, store::read_orders(pool_, {.from_ms = candidate.trained_on.last_ms + 1}));
  const PromotionCheck check = check_promotion(store::examples_of(orders), candidate,
                                               *rules_.rules(), stored_.snapshot()->active.get());
  if (check.passed) return check.explanation;
  return refused("model_not_better", check.explanation);
}

absl::StatusOr<fraud::PromoteModelReply> AdminService::promote_model(
    const fraud::PromoteModelRequest& request, base::Deadline deadline) {
  BOOKSTORE_ASSIGN_OR_RETURN(const auto models, store::read_models(pool_, deadline));
  const auto stored = std::ranges::find(models, request.version(), &store::StoredModel::version);
  if (stored == models.end()) return not_found("model_not_found", "no model has this version");
  const auto model = parse_model(stored->document);
  if (!model.ok()) return refused("model_invalid", base::view(model.status().message()));
  fraud::PromoteModelReply reply;
  if (stored->state != fraud::MODEL_STATE_ACTIVE) {
    BOOKSTORE_RETURN_IF_ERROR(writer_.flush(deadline));
    BOOKSTORE_RETURN_IF_ERROR(stored_.refresh(deadline));
    BOOKSTORE_ASSIGN_OR_RETURN(*reply.mutable_comparison(), check_is_better(*model));
  }
  BOOKSTORE_ASSIGN_OR_RETURN(*reply.mutable_previous_version(),
                             store::promote_model(pool_, request.version(), deadline));
  return reply;
}

absl::StatusOr<fraud::DemoteModelReply> AdminService::demote_model(const fraud::DemoteModelRequest&,
                                                                   base::Deadline deadline) {
  fraud::DemoteModelReply reply;
  BOOKSTORE_ASSIGN_OR_RETURN(*reply.mutable_previous_version(),
                             store::demote_model(pool_, deadline));
  return reply;
}

}  // namespace bookstore::fraud_detection

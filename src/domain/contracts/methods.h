#pragma once

#include "bookstore/clean_up/v1/clean_up.pb.h"
#include "bookstore/common/v1/common.pb.h"
#include "bookstore/fraud_detection/v1/fraud_detection.pb.h"
#include "bookstore/inventory/v1/inventory.pb.h"
#include "bookstore/order_executor/v1/order_executor.pb.h"
#include "bookstore/order_executor/v1/peers.pb.h"
#include "bookstore/payment/v1/payment.pb.h"
#include "bookstore/suggestions/v1/suggestions.pb.h"
#include "bookstore/transaction_verification/v1/transaction_verification.pb.h"
#include "contracts/method.h"

// The descriptors of all RPC methods, with one namespace per service. Clients pass them to
// rpc::Client::call(), as in client.call(verification::kCheckCard, ...). The .proto files in
// proto/bookstore/ document each method.
//
// Verification, fraud and suggestions keep an order in memory: Init stores it, Seal ends the calls
// for it and Clear discards it. Prepare, Commit and Abort are the two-phase commit that the
// executor runs with inventory and payment.
namespace bookstore::contracts {

namespace common = ::bookstore::common::v1;

namespace clean_up {
using namespace ::bookstore::clean_up::v1;
inline constexpr char kService[] = "bookstore.clean_up.v1.CleanUp";
inline constexpr Method<SealRequest, SealReply> kSeal{kService, "Seal"};
inline constexpr Method<ClearRequest, ClearReply> kClear{kService, "Clear"};
}  // namespace clean_up

namespace verification {
using namespace ::bookstore::transaction_verification::v1;
inline constexpr char kService[] = "bookstore.transaction_verification.v1.TransactionVerification";
inline constexpr Method<InitRequest, InitReply> kInit{kService, "Init"};
inline constexpr Method<CheckCardRequest, CheckReply> kCheckCard{kService, "CheckCard"};
}  // namespace verification

namespace fraud {
using namespace ::bookstore::fraud_detection::v1;
inline constexpr char kService[] = "bookstore.fraud_detection.v1.FraudDetection";
inline constexpr Method<InitRequest, InitReply> kInit{kService, "Init"};
// Reports orders whose card was declined.
inline constexpr Method<ReportRequest, ReportReply> kReport{kService, "Report"};

inline constexpr char kAdminService[] = "bookstore.fraud_detection.v1.FraudAdmin";
inline constexpr Method<GetAssessmentRequest, GetAssessmentReply> kGetAssessment{kAdminService,
                                                                                 "GetAssessment"};
inline constexpr Method<PutLabelsRequest, PutLabelsReply> kPutLabels{kAdminService, "PutLabels"};
inline constexpr Method<WithdrawLabelRequest, WithdrawLabelReply> kWithdrawLabel{kAdminService,
                                                                                 "WithdrawLabel"};
inline constexpr Method<ListLabelsRequest, ListLabelsReply> kListLabels{kAdminService,
                                                                        "ListLabels"};
inline constexpr Method<PutListEntryRequest, PutListEntryReply> kPutListEntry{kAdminService,
                                                                              "PutListEntry"};
inline constexpr Method<RemoveListEntryRequest, RemoveListEntryReply> kRemoveListEntry{
    kAdminService, "RemoveListEntry"};
inline constexpr Method<ListEntriesRequest, ListEntriesReply> kListEntries{kAdminService,
                                                                           "ListEntries"};
inline constexpr Method<ListModelsRequest, ListModelsReply> kListModels{kAdminService,
                                                                        "ListModels"};
inline constexpr Method<PromoteModelRequest, PromoteModelReply> kPromoteModel{kAdminService,
                                                                              "PromoteModel"};
inline constexpr Method<DemoteModelRequest, DemoteModelReply> kDemoteModel{kAdminService,
                                                                           "DemoteModel"};
}  // namespace fraud

namespace suggestions {
using namespace ::bookstore::suggestions::v1;
inline constexpr char kService[] = "bookstore.suggestions.v1.Suggestions";
inline constexpr Method<InitRequest, InitReply> kInit{kService, "Init"};
inline constexpr Method<SuggestRequest, SuggestReply> kSuggest{kService, "Suggest"};
inline constexpr Method<SimilarRequest, SuggestReply> kSimilar{kService, "Similar"};
inline constexpr Method<SearchRequest, SearchReply> kSearch{kService, "Search"};
inline constexpr Method<RecommendRequest, SuggestReply> kRecommend{kService, "Recommend"};
inline constexpr Method<IndexStatusRequest, IndexStatusReply> kIndexStatus{kService, "IndexStatus"};
}  // namespace suggestions

namespace inventory {
using namespace ::bookstore::inventory::v1;
inline constexpr char kService[] = "bookstore.inventory.v1.Inventory";
inline constexpr Method<PrepareRequest, common::ParticipantReply> kPrepare{kService, "Prepare"};
inline constexpr Method<FinishRequest, common::ParticipantReply> kCommit{kService, "Commit"};
inline constexpr Method<FinishRequest, common::ParticipantReply> kAbort{kService, "Abort"};
}  // namespace inventory

namespace payment {
using namespace ::bookstore::payment::v1;
inline constexpr char kService[] = "bookstore.payment.v1.Payment";
// Exchanges card details for a token.
inline constexpr Method<TokeniseRequest, TokeniseReply> kTokenise{kService, "Tokenise"};
inline constexpr Method<RegisterPaymentMethodRequest, RegisterPaymentMethodReply>
    kRegisterPaymentMethod{kService, "RegisterPaymentMethod"};
inline constexpr Method<AuthoriseRequest, AuthoriseReply> kAuthorise{kService, "Authorise"};
inline constexpr Method<PrepareRequest, common::ParticipantReply> kPrepare{kService, "Prepare"};
inline constexpr Method<FinishRequest, common::ParticipantReply> kCommit{kService, "Commit"};
inline constexpr Method<FinishRequest, common::ParticipantReply> kAbort{kService, "Abort"};
inline constexpr Method<SyncRefundsRequest, SyncRefundsReply> kSyncRefunds{kService, "SyncRefunds"};
inline constexpr Method<SimulateSandboxEventRequest, SimulateSandboxEventReply>
    kSimulateSandboxEvent{kService, "SimulateSandboxEvent"};
inline constexpr Method<ResolvePaymentRequest, ResolvePaymentReply> kResolvePayment{
    kService, "ResolvePayment"};
// Used by `audit` and `reconcile`.
inline constexpr Method<ListProviderOperationsRequest, ListProviderOperationsReply>
    kListProviderOperations{kService, "ListProviderOperations"};
inline constexpr Method<VoidAuthorisationRequest, VoidAuthorisationReply> kVoidAuthorisation{
    kService, "VoidAuthorisation"};
}  // namespace payment

namespace executor {
using namespace ::bookstore::order_executor::v1;
inline constexpr char kService[] = "bookstore.order_executor.v1.OrderExecutor";
inline constexpr Method<SubmitRequest, SubmitReply> kSubmit{kService, "Submit"};
inline constexpr Method<GetOrderRequest, GetOrderReply> kGetOrder{kService, "GetOrder"};
inline constexpr Method<StatusRequest, StatusReply> kStatus{kService, "Status"};
inline constexpr Method<AdminRequest, AdminReply> kRetryOrder{kService, "RetryOrder"};
inline constexpr Method<AdminRequest, AdminReply> kAbortOrder{kService, "AbortOrder"};
inline constexpr Method<AdminRequest, AdminReply> kCancelOrder{kService, "CancelOrder"};
inline constexpr Method<GetOrderRequest, DescribeOrderReply> kDescribeOrder{kService,
                                                                            "DescribeOrder"};
inline constexpr Method<ListOrdersRequest, ListOrdersReply> kListOrders{kService, "ListOrders"};
inline constexpr Method<ChangeClusterRequest, ChangeClusterReply> kChangeCluster{kService,
                                                                                 "ChangeCluster"};
// Changes the replicated queue settings.
inline constexpr Method<ConfigureRequest, ConfigureReply> kConfigure{kService, "Configure"};
inline constexpr char kPeersService[] = "bookstore.order_executor.v1.ExecutorPeers";
// Carries Raft messages between executor members.
inline constexpr Method<DeliverRequest, DeliverReply> kDeliver{kPeersService, "Deliver"};
inline constexpr Method<JoinRequest, JoinReply> kJoin{kPeersService, "Join"};
}  // namespace executor

}  // namespace bookstore::contracts

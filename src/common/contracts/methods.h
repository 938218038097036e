#pragma once

#include "bookstore/clean_up/v1/clean_up.rpc.h"
#include "bookstore/common/v1/common.pb.h"
#include "bookstore/fraud_detection/v1/fraud_detection.rpc.h"
#include "bookstore/inventory/v1/inventory.rpc.h"
#include "bookstore/order_executor/v1/order_executor.rpc.h"
#include "bookstore/order_executor/v1/peers.rpc.h"
#include "bookstore/payment/v1/payment.rpc.h"
#include "bookstore/suggestions/v1/suggestions.rpc.h"
#include "bookstore/transaction_verification/v1/transaction_verification.rpc.h"
#include "contracts/method.h"

// Short names for the packages in proto/bookstore/. Besides its messages, each has a generated
// Method constant for every RPC: `rpc CheckCard` becomes verification::kCheckCard, which is passed
// to rpc::Client::call() and rpc::Server::handle(). The .proto files document each method.
//
// Verification, fraud and suggestions keep an order in memory: Init stores it, Seal ends the calls
// for it and Clear discards it. Prepare, Commit and Abort are the two-phase commit that the
// executor runs with inventory and payment.
namespace bookstore::contracts {

namespace clean_up = ::bookstore::clean_up::v1;
namespace common = ::bookstore::common::v1;
namespace executor = ::bookstore::order_executor::v1;
namespace fraud = ::bookstore::fraud_detection::v1;
namespace inventory = ::bookstore::inventory::v1;
namespace payment = ::bookstore::payment::v1;
namespace suggestions = ::bookstore::suggestions::v1;
namespace verification = ::bookstore::transaction_verification::v1;

}  // namespace bookstore::contracts

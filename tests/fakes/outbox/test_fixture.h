#pragma once

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "outbox/change_feed.h"
#include "outbox/store.h"
#include "outbox/webhook.h"
#include "tests/fakes/orders/store_fixture.h"

namespace bookstore::outbox {

// Fixture for tests of this module: an empty outbox and one order.
class OutboxTest : public orders::OrdersStore {
 protected:
  void SetUp() override {
    OrdersStore::SetUp();
    if (IsSkipped()) return;
    sql("DELETE FROM orders.change; DELETE FROM orders.message; DELETE FROM orders.destination; "
        "INSERT INTO orders.destination (destination_id, url) VALUES (0, '')");
    order_ = claim(new_claim()).order_id;
  }
  static postgres::Pool& pool() { return database().pool(); }

  // Returns a statement that records `count` changes of the order.
  std::string change_sql(const std::string& type, int count = 1,
                         const std::string& data = "{}") const {
    return "SELECT orders.record_change('" + order_.value + "', '" + type + "', '" + data +
           "') FROM generate_series(1, " + std::to_string(count) + ")";
  }
  static size_t dispatch() { return dispatch_changes(pool(), true, deadline()).value(); }
  int64_t add_endpoint(const std::string& url, const std::vector<std::string>& types = {}) {
    return create_endpoint(pool(), url, types, seal_secret(secret_, key_), deadline())->value().id;
  }
  // Returns the values of the first column of `query`.
  static std::vector<std::string> texts(const std::string& query) {
    const std::string array = "SELECT ARRAY(" + query + ")::text[] AS texts";
    return pool().query({array}, {}, deadline()).value().row_or_die().texts("texts");
  }

  ids::OrderId order_;
  keys::PlatformKey key_{crypto::Secret(std::string(32, 'k'))};
  const crypto::Secret secret_{std::string(kWebhookSecretBytes, 's')};
};

}  // namespace bookstore::outbox

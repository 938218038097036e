# outbox_core (no I/O): MIME, webhook signatures and the retry policy.
# outbox: the change feed, the message queue in PostgreSQL, and its delivery.
bookstore_library(NAME outbox_core
  HDRS message.h mime.h webhook.h
  SRCS mime.cc message.cc webhook.cc
  DEPS base covers_core crypto http_core ids keys
  EXTERNAL absl)

bookstore_library(NAME outbox
  HDRS change_feed.h queue.h relay.h rows.h store.h transport.h
  SRCS change_feed.cc queue.cc relay.cc store.cc transport.cc
  DEPS base crash crypto http_user_agent ids keys outbox_core postgres telemetry
  EXTERNAL absl threads)

bookstore_test(NAME outbox_core_test LABELS fast pure DEPS outbox_core
  SRCS mime_test.cc retry_policy_test.cc webhook_test.cc)
bookstore_test(NAME outbox_test LABELS fast database DEPS http orders outbox postgres_test_database
  SRCS change_feed_test.cc queue_test.cc relay_test.cc)

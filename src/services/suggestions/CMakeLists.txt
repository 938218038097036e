# suggestions_core holds the pure ranking code. suggestions adds the PostgreSQL stores, the
# background workers that update them, and the gRPC service.
bookstore_library(NAME suggestions_core LAYER 2
  HDRS book.h vectors/book_text.h ranking/co_purchase.h ranking/demand.h ranking/diversity.h ranking/edition.h ranking/ranking.h ranking/reason.h ranking/series.h
  SRCS vectors/book_text.cc ranking/co_purchase.cc ranking/demand.cc ranking/diversity.cc ranking/edition.cc ranking/ranking.cc ranking/reason.cc ranking/series.cc
  DEPS base embedding_core
  EXTERNAL absl)

bookstore_library(NAME suggestions LAYER 4
  HDRS vectors/index_settings.h vectors/indexer.h vectors/models.h purchases/purchase_follower.h purchases/purchase_store.h recommender.h search_service.h vectors/integrity_check.h vectors/served_model.h service.h vectors/store.h vectors/vector_index.h vectors/vector_loader.h vectors/vector_search.h vectors/vector_text.h
  SRCS vectors/indexer.cc vectors/models.cc purchases/purchase_follower.cc purchases/purchase_store.cc recommender.cc search_service.cc vectors/integrity_check.cc vectors/served_model.cc service.cc vectors/store.cc vectors/vector_index.cc vectors/vector_loader.cc vectors/vector_search.cc vectors/vector_text.cc
  DEPS base catalogue catalogue_core contracts embedding postgres rpc suggestions_core telemetry
  EXTERNAL absl threads)

bookstore_test(NAME suggestions_core_test LABELS fast pure DEPS suggestions_core EXTERNAL rapidcheck
  SRCS ranking/co_purchase_test.cc ranking/diversity_test.cc ranking/edition_test.cc ranking/ranking_test.cc)
bookstore_test(NAME suggestions_test LABELS fast database
  SRCS vectors/model_change_test.cc vectors/indexer_test.cc purchases/purchase_store_test.cc service_test.cc vectors/store_test.cc vectors/vector_search_test.cc
  DEPS suggestions embedding_tiny_model suggestions_fakes)

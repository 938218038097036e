# suggestions_core holds the pure ranking code. suggestions adds the PostgreSQL stores, the
# background workers that update them, and the gRPC service.
bookstore_library(NAME suggestions_core PROFILE cpu_bound
  HDRS book.h vectors/book_text.h ranking/co_purchase.h ranking/demand.h ranking/diversity.h ranking/overlap.h ranking/features.h ranking/ranking.h ranking/weights.h ranking/reason.h ranking/series.h ranking/audience.h ranking/similar.h
  SRCS vectors/book_text.cc ranking/co_purchase.cc ranking/demand.cc ranking/diversity.cc ranking/overlap.cc ranking/features.cc ranking/ranking.cc ranking/weights.cc ranking/reason.cc ranking/series.cc ranking/audience.cc ranking/similar.cc
  DEPS base catalogue_core catalogue_work json
  EXTERNAL absl)

# Offline replay of a purchase history, for `suggestions fit` and `bench recommend`.
bookstore_library(NAME suggestions_training_core PROFILE cpu_bound
  HDRS training/history.h training/history_file.h training/replay.h training/softmax_fit.h training/study.h
  SRCS training/history.cc training/history_file.cc training/replay.cc training/softmax_fit.cc training/study.cc
  DEPS base ids learning suggestions_core
  EXTERNAL absl)

bookstore_library(NAME suggestions
  HDRS vectors/index_settings.h vectors/indexer.h vectors/model_settings.h vectors/models.h purchases/purchase_follower.h purchases/purchase_store.h recommender.h weight_store.h search_service.h vectors/integrity_check.h service.h vectors/store.h vectors/vector_index.h vectors/vector_loader.h vectors/vector_search.h vectors/vector_text.h
  SRCS vectors/indexer.cc vectors/model_settings.cc vectors/models.cc purchases/purchase_follower.cc purchases/purchase_store.cc recommender.cc weight_store.cc search_service.cc vectors/integrity_check.cc service.cc vectors/store.cc vectors/vector_index.cc vectors/vector_loader.cc vectors/vector_search.cc vectors/vector_text.cc
  DEPS base catalogue catalogue_core checkers contracts embedding ids json postgres rpc suggestions_core telemetry
  EXTERNAL absl threads)

bookstore_test(NAME suggestions_core_test LABELS fast pure DEPS suggestions_core EXTERNAL rapidcheck
  SRCS ranking/co_purchase_test.cc ranking/diversity_test.cc ranking/overlap_test.cc ranking/similar_test.cc ranking/ranking_test.cc ranking/weights_test.cc)
bookstore_test(NAME suggestions_training_test LABELS fast pure DEPS suggestions_training_core
  SRCS training/history_file_test.cc training/softmax_fit_test.cc training/study_test.cc)
bookstore_test(NAME suggestions_test LABELS fast database
  SRCS vectors/model_change_test.cc vectors/model_settings_test.cc vectors/indexer_test.cc purchases/purchase_store_test.cc service_test.cc training/replay_test.cc vectors/store_test.cc vectors/vector_search_test.cc
  DEPS checkers embedding_tiny_model suggestions suggestions_fakes suggestions_training_core)

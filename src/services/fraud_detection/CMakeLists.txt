# Fraud scoring: a pure core (features, scorer, velocity counters) and the gRPC service.
bookstore_library(NAME fraud_detection_core PROFILE cpu_bound
  HDRS assessment.h counters.h features.h labels/evidence.h learning/example.h learning/model.h lru_map.h scorer.h
       read_watermark.h tables.h
  SRCS assessment.cc counters.cc features.cc labels/evidence.cc learning/model.cc scorer.cc
       tables.cc
  DEPS base i18n money
  EXTERNAL absl)

bookstore_test(NAME fraud_detection_core_test LABELS fast pure DEPS fraud_detection_core money EXTERNAL rapidcheck
  SRCS counters_test.cc features_test.cc labels/evidence_test.cc lru_map_test.cc scorer_test.cc
       read_watermark_test.cc)

# Embeds data/fraud_rules.json as the default rule set, used when no rules file is given.
set(rules "${CMAKE_SOURCE_DIR}/data/fraud_rules.json")
set_property(DIRECTORY APPEND PROPERTY CMAKE_CONFIGURE_DEPENDS "${rules}")
file(READ "${rules}" BOOKSTORE_FRAUD_RULES)
configure_file(built_in_rules.cc.in built_in_rules.cc @ONLY)

# Rules files, model files, training and the replay of a file of events.
bookstore_library(NAME fraud_detection_learning PROFILE cpu_bound
  HDRS built_in_rules.h learning/events.h learning/scorer_file.h learning/model_file.h learning/training.h
       rules_file.h
  SRCS learning/events.cc learning/scorer_file.cc learning/model_file.cc learning/training.cc rules_file.cc
       "${CMAKE_CURRENT_BINARY_DIR}/built_in_rules.cc"
  DEPS base fraud_detection_core json learning money
  EXTERNAL absl)

bookstore_test(NAME fraud_detection_learning_test LABELS fast pure DEPS fraud_detection_learning
  SRCS assessment_test.cc learning/events_test.cc learning/model_test.cc learning/training_test.cc
       rules_file_test.cc)

# Backtests, baselines and the check before a model's promotion.
bookstore_library(NAME fraud_detection_evaluation
  HDRS evaluation/backtest.h evaluation/baselines.h evaluation/metrics.h evaluation/periods.h
  SRCS evaluation/backtest.cc evaluation/baselines.cc evaluation/metrics.cc evaluation/periods.cc
  DEPS base fraud_detection_core fraud_detection_learning learning
  EXTERNAL absl)

bookstore_test(NAME fraud_detection_evaluation_test LABELS fast pure DEPS fraud_detection_evaluation
  SRCS evaluation/backtest_test.cc evaluation/metrics_test.cc)

# The tables of assessments, labels, lists and models, for the service and the command-line tool.
bookstore_library(NAME fraud_store
  HDRS store/assessments.h store/examples.h store/labels.h store/lists.h store/models.h store/sql.h
  SRCS store/assessments.cc store/labels.cc store/lists.cc store/models.cc
  DEPS base contracts fraud_detection_core ids json postgres
  EXTERNAL absl)

bookstore_library(NAME fraud_detection
  HDRS history.h ip_countries.h options.h active_rules.h service.h subject_keys.h
       admin/admin_service.h state/assessment_writer.h state/stored_state.h
  SRCS history.cc ip_countries.cc options.cc active_rules.cc service.cc subject_keys.cc
       admin/admin_service.cc state/assessment_writer.cc state/stored_state.cc
  DEPS base contracts crypto fraud_detection_core fraud_detection_evaluation fraud_detection_learning fraud_store
       ids json keys postgres process rpc telemetry
  EXTERNAL absl threads)

bookstore_test(NAME fraud_detection_test LABELS fast database
  DEPS checkers fraud_detection ids postgres_test_database
  SRCS history_test.cc ip_countries_test.cc active_rules_test.cc
       service_test.cc subject_keys_test.cc admin/admin_service_test.cc)

# Fraud scoring: a pure core (features, scorer, velocity counters) and the gRPC service.
bookstore_library(NAME fraud_detection_core LAYER 1
  HDRS counters.h country_tables.h email_domain.h features.h lru_map.h scorer.h read_watermark.h windows.h
  SRCS counters.cc country_tables.cc email_domain.cc features.cc scorer.cc
  DEPS base
  EXTERNAL absl)

bookstore_test(NAME fraud_detection_core_test LABELS fast pure DEPS fraud_detection_core EXTERNAL rapidcheck
  SRCS counters_test.cc features_test.cc lru_map_test.cc scorer_test.cc read_watermark_test.cc windows_test.cc)

# Embeds data/fraud_rules.json as the default rule set, used when no rules file is given.
set(rules "${CMAKE_SOURCE_DIR}/data/fraud_rules.json")
set_property(DIRECTORY APPEND PROPERTY CMAKE_CONFIGURE_DEPENDS "${rules}")
file(READ "${rules}" BOOKSTORE_FRAUD_RULES)
configure_file(built_in_rules.cc.in built_in_rules.cc @ONLY)

bookstore_library(NAME fraud_detection LAYER 4
  HDRS built_in_rules.h history.h ip_countries.h options.h active_rules.h rules_file.h service.h subject_keys.h
  SRCS history.cc ip_countries.cc options.cc active_rules.cc rules_file.cc service.cc subject_keys.cc
       "${CMAKE_CURRENT_BINARY_DIR}/built_in_rules.cc"
  DEPS base contracts crypto fraud_detection_core json postgres process rpc telemetry
  EXTERNAL absl threads)

bookstore_test(NAME fraud_detection_test LABELS fast database
  DEPS fraud_detection postgres_test_database
  SRCS history_test.cc ip_countries_test.cc active_rules_test.cc rules_file_test.cc
       service_test.cc subject_keys_test.cc)

# A separate target, so that method descriptors can name their traffic class without linking the policy.
bookstore_library(NAME traffic_class HDRS traffic_class.h SRCS traffic_class.cc)

bookstore_library(NAME failure_policy
  HDRS adaptive_limit.h failure_policy.h guard.h
  SRCS adaptive_limit.cc failure_policy.cc guard.cc
  DEPS base resilience traffic_class)

bookstore_test(NAME failure_policy_test LABELS fast pure DEPS failure_policy SRCS adaptive_limit_test.cc guard_test.cc)
bookstore_test(NAME failure_policy_allocation_test LABELS fast pure DEPS failure_policy SRCS allocation_test.cc)

# Embeds data/failure_policy.json as the default for processes started without a policy file.
set(policy "${CMAKE_SOURCE_DIR}/data/failure_policy.json")
set_property(DIRECTORY APPEND PROPERTY CMAKE_CONFIGURE_DEPENDS "${policy}")
file(READ "${policy}" BOOKSTORE_FAILURE_POLICY)
configure_file(built_in_policy.cc.in built_in_policy.cc @ONLY)

bookstore_library(NAME failure_policy_file
  HDRS policy_file.h
  SRCS policy_file.cc "${CMAKE_CURRENT_BINARY_DIR}/built_in_policy.cc"
  DEPS base json failure_policy
  EXTERNAL absl)

bookstore_test(NAME failure_policy_file_test LABELS fast pure DEPS failure_policy failure_policy_file
  SRCS policy_file_test.cc)

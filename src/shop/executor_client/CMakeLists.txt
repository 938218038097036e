# Client for the order executor cluster. The submission state machine (executor_client_core) is
# pure.
bookstore_library(NAME executor_client_core
  HDRS submission.h
  SRCS submission.cc
  DEPS base)

bookstore_test(NAME executor_client_core_test LABELS fast pure DEPS executor_client_core
  SRCS submission_test.cc)

bookstore_library(NAME executor_client
  HDRS client.h cluster_report.h members.h
  SRCS client.cc cluster_report.cc members.cc
  DEPS base cluster_record_core contracts executor_client_core json rpc telemetry
  EXTERNAL threads)

bookstore_test(NAME executor_client_test DEPS executor_client
  SRCS client_test.cc cluster_report_test.cc member_names_test.cc)

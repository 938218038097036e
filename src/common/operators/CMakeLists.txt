# operators_core (no I/O): tokens, scopes and console sessions.
# operators: their tables and the audit log in PostgreSQL.
bookstore_library(NAME operators_core
  HDRS authenticator.h SRCS authenticator.cc
  DEPS base crypto keys EXTERNAL absl)

bookstore_library(NAME operators
  HDRS access.h audit_log.h SRCS access.cc audit_log.cc
  DEPS base crypto json operators_core postgres telemetry EXTERNAL absl threads)

bookstore_test(NAME operators_test LABELS fast database DEPS operators postgres_test_database
  SRCS access_test.cc)

# A service waits for the schema version that it was built with.
file(GLOB migrations CONFIGURE_DEPENDS RELATIVE "${CMAKE_SOURCE_DIR}/db/migrations"
     "${CMAKE_SOURCE_DIR}/db/migrations/*.sql")
list(GET migrations -1 newest_migration)
string(REGEX MATCH "[1-9][0-9]*" BOOKSTORE_SCHEMA_VERSION "${newest_migration}")
set(BOOKSTORE_SCHEMA_CHECKSUMS "")
list(TRANSFORM migrations PREPEND "${CMAKE_SOURCE_DIR}/db/migrations/")
set_property(DIRECTORY APPEND PROPERTY CMAKE_CONFIGURE_DEPENDS ${migrations})
foreach(migration IN LISTS migrations)
  file(SHA256 "${migration}" checksum)
  list(APPEND BOOKSTORE_SCHEMA_CHECKSUMS "${checksum}")
endforeach()
configure_file(built_schema_version.cc.in built_schema_version.cc @ONLY)

bookstore_library(NAME postgres
  HDRS blockers.h combiner.h connect.h connection.h connection_budget.h decode.h error.h failure_counts.h health_probe.h listener.h migrate.h outage_log.h param.h pool.h result.h schema_version.h transaction.h written_columns.h
  SRCS blockers.cc connect.cc connection.cc connection_budget.cc decode.cc error.cc health_probe.cc listener.cc migrate.cc outage_log.cc param.cc pool.cc result.cc schema_version.cc transaction.cc
       "${CMAKE_CURRENT_BINARY_DIR}/built_schema_version.cc"
  DEPS base crypto telemetry
  EXTERNAL absl pq threads)
target_include_directories(postgres PRIVATE ${PQ_INCLUDE})

bookstore_test(NAME postgres_test LABELS fast database SRCS combiner_test.cc decode_test.cc pool_test.cc postgres_test.cc
  DEPS platform postgres postgres_test_database)

# A separate binary, because it replaces getaddrinfo().
bookstore_test(NAME postgres_connect_test SRCS connect_test.cc DEPS postgres)

# Starts and kills two real servers. Run it with `./bookstore test --suite postgres`.
bookstore_test(NAME postgres_standby_test LABELS postgres slice SRCS standby_test.cc
  DEPS postgres postgres_two_servers)

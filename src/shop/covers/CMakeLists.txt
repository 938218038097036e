# covers_core (no I/O): image header parsing and the public address check.
# covers: downloads cover images and stores them in PostgreSQL.
bookstore_library(NAME covers_core
  HDRS image_info.h public_address.h
  SRCS image_info.cc public_address.cc
  DEPS base
  EXTERNAL absl)

bookstore_library(NAME covers
  HDRS fetcher.h store.h
  SRCS fetcher.cc store.cc
  DEPS base catalogue covers_core crypto http_user_agent postgres telemetry
  EXTERNAL absl threads)

bookstore_test(NAME covers_core_test LABELS fast pure DEPS covers_core
  SRCS image_info_test.cc public_address_test.cc)
bookstore_test(NAME covers_test LABELS fast database DEPS catalogue_files covers http postgres_test_database
  SRCS fetcher_test.cc)

bookstore_library(NAME base PROFILE cpu_bound
  HDRS backoff.h bytes.h check.h clock.h csv.h deadline.h describe.h enum_names.h expiring_map.h file.h installation.h ip_address.h member_count.h concurrency/mailbox.h concurrency/periodic_task.h progress.h random.h status.h health_issue.h text/clean_text.h text/fold.h text/grapheme.h text/utf8.h concurrency/batch_writer.h concurrency/lease_worker.h concurrency/liveness.h concurrency/worker_pool.h
  SRCS bytes.cc check.cc clock.cc csv.cc file.cc installation.cc ip_address.cc concurrency/periodic_task.cc random.cc status.cc text/clean_text.cc text/fold.cc text/grapheme.cc text/utf8.cc concurrency/lease_worker.cc concurrency/liveness.cc concurrency/worker_pool.cc
  EXTERNAL absl boost utf8proc xxhash threads)
# With a -D option instead of this header, the crash-points build could not reuse the release build's
# objects from ccache.
file(CONFIGURE OUTPUT generated/base/build_options.h CONTENT "#cmakedefine BOOKSTORE_CRASH_POINTS\n")
target_include_directories(base PUBLIC "${CMAKE_CURRENT_BINARY_DIR}/generated")

bookstore_test(NAME base_test LABELS fast pure DEPS base EXTERNAL rapidcheck
  SRCS backoff_test.cc bytes_test.cc clock_test.cc csv_test.cc enum_names_test.cc expiring_map_test.cc file_test.cc ip_address_test.cc status_test.cc concurrency/mailbox_test.cc concurrency/periodic_task_test.cc text/clean_text_test.cc text/grapheme_test.cc text/utf8_test.cc concurrency/batch_writer_test.cc concurrency/lease_worker_test.cc concurrency/liveness_test.cc concurrency/worker_pool_test.cc)
# For tests/fakes/base/file_call_recorder.h.
target_link_options(base_test PRIVATE "LINKER:--wrap=fsync,--wrap=rename,--wrap=link")

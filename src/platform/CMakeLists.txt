# Everything of a running shop that is no service: supervisor and children, the private PostgreSQL,
# the state folder, who listens where.
bookstore_library(NAME platform LAYER 4
  HDRS address.h breakable.h certificates.h child.h detach.h endpoints.h executor_group.h fd.h layout.h log_book.h platform.h ports.h
       postgres_remains.h postgres_versions.h private_postgres.h processes.h services.h signals.h
       state_dir.h status_file.h supervisor.h timeline_watch.h wait.h with_database.h
       options.h play_network.h playground.h
  SRCS address.cc breakable.cc certificates.cc child.cc detach.cc endpoints.cc executor_group.cc layout.cc log_book.cc platform.cc
       options.cc play_network.cc playground.cc ports.cc postgres_remains.cc postgres_versions.cc private_postgres.cc processes.cc
       services.cc signals.cc state_dir.cc status_file.cc supervisor.cc timeline_watch.cc wait.cc with_database.cc
  DEPS base catalogue contracts crypto executor_client failure_policy_file http json postgres rpc telemetry terminal
  EXTERNAL absl threads)

bookstore_test(NAME platform_test DEPS platform
  SRCS address_test.cc certificates_test.cc child_test.cc endpoints_test.cc log_book_test.cc ports_test.cc
       options_test.cc playground_test.cc postgres_versions_test.cc private_postgres_test.cc services_test.cc state_dir_test.cc supervisor_test.cc)
# For tests/fakes/base/file_call_recorder.h.
target_link_options(platform_test PRIVATE "LINKER:--wrap=fsync,--wrap=rename,--wrap=link")

bookstore_test(NAME timeline_watch_test LABELS failover SRCS timeline_watch_test.cc
  DEPS platform postgres_two_servers)

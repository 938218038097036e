# Runs the shop's processes on one host: supervisor, embedded PostgreSQL, state folder, port
# allocation and fault injection.
bookstore_library(NAME platform
  HDRS state/address.h certificates.h supervisor/subprocess.h state/endpoints.h cluster_startup.h os/fd.h state/install_paths.h supervisor/log_collector.h platform.h os/ports.h
       postgres/postgres_versions.h postgres/embedded_postgres.h os/connection_owners.h os/procfs.h service_specs.h supervisor/signals.h
       state/state_dir.h supervisor/status_file.h supervisor/supervisor.h supervisor/watchdog.h postgres/timeline_watch.h wait_ready.h postgres/temporary_database.h
       postgres/database_checks.h postgres/dump.h postgres/schema.h postgres/server_check.h secrets.h postgres/service_roles.h state/original_folder.h state/executor_folders.h
       config/config_file.h config/settings.h options.h fault_injection/fault_proxy.h fault_injection/proxy_wiring.h fault_injection/fault_injector.h
       isolation/isolation.h isolation/ownership.h isolation/runtime_folder.h
       backup/contents.h backup/continuous_backup.h backup/repository.h backup/saved_files.h backup/setup.h
  SRCS state/address.cc certificates.cc supervisor/subprocess.cc state/endpoints.cc cluster_startup.cc state/install_paths.cc supervisor/log_collector.cc platform.cc startup_summary.cc
       config/config_file.cc config/settings.cc fault_injection/fault_proxy.cc fault_injection/proxy_wiring.cc fault_injection/fault_injector.cc os/ports.cc postgres/postgres_versions.cc postgres/embedded_postgres.cc os/connection_owners.cc os/procfs.cc
       service_specs.cc supervisor/signals.cc state/state_dir.cc supervisor/status_file.cc supervisor/supervisor.cc supervisor/watchdog.cc postgres/timeline_watch.cc wait_ready.cc postgres/temporary_database.cc
       postgres/database_checks.cc postgres/dump.cc postgres/schema.cc postgres/server_check.cc secrets.cc postgres/service_roles.cc state/original_folder.cc state/executor_folders.cc
       isolation/isolation.cc isolation/ownership.cc isolation/runtime_folder.cc
       backup/contents.cc backup/continuous_backup.cc backup/repository.cc backup/saved_files.cc backup/setup.cc
  DEPS backup_state base catalogue catalogue_formats cluster_record_core configuration contracts crypto executor_client failure_policy
       failure_policy_file going_live http json keys postgres rpc selling_core selling_settings telemetry terminal
  EXTERNAL absl threads toml)

bookstore_test(NAME platform_test DEPS keys platform
  SRCS backup/contents_test.cc backup/saved_files_test.cc
       state/address_test.cc certificates_test.cc secrets_test.cc isolation/isolation_test.cc supervisor/subprocess_test.cc state/endpoints_test.cc cluster_startup_test.cc supervisor/log_collector_test.cc os/ports_test.cc os/procfs_test.cc
       config/config_file_test.cc config/settings_test.cc fault_injection/fault_injector_test.cc fault_injection/proxy_wiring_test.cc postgres/postgres_versions_test.cc postgres/embedded_postgres_test.cc service_specs_test.cc state/original_folder_test.cc state/state_dir_test.cc supervisor/supervisor_test.cc supervisor/watchdog_test.cc)
# For tests/fakes/base/file_call_recorder.h.
target_link_options(platform_test PRIVATE "LINKER:--wrap=fsync,--wrap=rename,--wrap=link")

bookstore_test(NAME timeline_watch_test LABELS postgres slice SRCS postgres/timeline_watch_test.cc
  DEPS platform postgres_two_servers)

# The deterministic core: state machine, coordinator, replication and storage on the Disk interface.
# It makes no system calls for I/O, so the simulator and the TSan tests can run it. The POSIX
# implementation of Disk is a separate target.
bookstore_library(NAME order_executor_core PROFILE cpu_bound
  HDRS state_machine/admin_commands.h storage/bootstrap.h storage/disk.h state_machine/commands.h state_machine/format_version.h storage/raft_storage.h transport/peer_message.h replication/raft_driver.h replication/membership.h
       coordinator/order_clocks.h
       state_machine/dispatch_queue.h state_machine/order_state_machine.h coordinator/participants.h storage/hard_state_store.h replication/replica.h
       replication/snapshot_chunks.h storage/snapshot_store.h replication/state_hash_check.h transport/peer_metadata.h clock/cluster_clock.h
       coordinator/two_phase_commit.h storage/wal.h storage/wal_format.h storage/wal_recovery.h storage/log_file_watch.h
  SRCS state_machine/admin_commands.cc storage/bootstrap.cc state_machine/commands.cc state_machine/format_version.cc storage/raft_storage.cc
       transport/peer_message.cc state_machine/serialization.cc replication/raft_driver.cc replication/membership.cc coordinator/order_clocks.cc
       state_machine/dispatch_queue.cc state_machine/order_state_machine.cc
       storage/hard_state_store.cc replication/replica.cc replication/replica_consistency.cc replication/replica_membership.cc replication/replica_leader.cc
       replication/snapshot_chunks.cc storage/snapshot_store.cc replication/state_hash_check.cc clock/cluster_clock.cc coordinator/two_phase_commit.cc storage/wal.cc
       storage/wal_format.cc storage/wal_recovery.cc storage/log_file_watch.cc
  DEPS base causality crash ids money orders_core raft
  EXTERNAL absl)

bookstore_library(NAME order_executor_disk
  HDRS storage/posix_disk.h SRCS storage/posix_disk.cc DEPS order_executor_core)

# Member, the node thread and its task queue. Independent of gRPC and PostgreSQL, so that it can run under
# TSan.
bookstore_library(NAME order_executor_node
  HDRS server/task_queue.h server/recent_durations.h server/node.h transport/transport.h
       member/first_state.h member/identity.h member/join.h member/log_comparison.h member/member.h
  SRCS member/first_state.cc member/identity.cc member/log_comparison.cc member/member.cc member/member_database.cc
       server/node.cc server/node_status.cc
  DEPS base causality cluster_record_core order_executor_core EXTERNAL absl threads)

bookstore_library(NAME order_executor
  HDRS server/event_log.h metrics.h options.h server/projector.h coordinator/rpc_participants.h transport/grpc_transport.h server/service.h server/status_log.h
  SRCS server/event_log.cc metrics.cc options.cc server/projector.cc coordinator/rpc_participants.cc
       transport/grpc_transport.cc server/service.cc server/status_log.cc
  DEPS base causality cluster_record contracts crash forced_breakers order_executor_disk order_executor_node orders
       participant postgres process rpc telemetry
  EXTERNAL absl threads)

bookstore_test(NAME order_executor_core_test LABELS fast pure DEPS order_executor_core order_executor_fakes
  SRCS state_machine/admin_commands_test.cc storage/bootstrap_test.cc state_machine/commands_test.cc storage/raft_storage_test.cc clocks_test.cc replication/single_node_test.cc replication/raft_driver_test.cc state_machine/order_state_machine_test.cc replication/replica_test.cc scenario_test.cc
       replication/snapshot_chunks_test.cc storage/snapshot_test.cc replication/state_hash_check_test.cc storage/wal_test.cc storage/log_file_watch_test.cc storage/lost_files_test.cc replication/replica_membership_test.cc)
bookstore_test(NAME order_executor_disk_test DEPS order_executor_disk SRCS storage/posix_disk_test.cc)
bookstore_test(NAME order_executor_node_test LABELS fast pure DEPS order_executor_fakes order_executor_node
  SRCS member/identity_test.cc member/log_comparison_test.cc member/member_test.cc server/node_disk_test.cc server/node_cluster_test.cc server/node_test.cc server/node_time_test.cc server/recent_durations_test.cc)
bookstore_test(NAME order_executor_test DEPS order_executor order_executor_fakes
  SRCS server/projector_test.cc transport/grpc_transport_test.cc server/service_test.cc server/status_log_test.cc)
bookstore_test(NAME order_executor_execution_test LABELS fast database
  DEPS order_executor inventory payment postgres_test_database SRCS execution_test.cc)

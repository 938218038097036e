# Executes accepted orders exactly once. The core is pure: the queue, the coordinator and the log
# over a Disk; the simulator and TSan run it. The disk of the file system has a target of its own.
bookstore_library(NAME order_executor_core LAYER 2
  HDRS admin.h adopt.h disk.h dispatch_queue.h entry.h format.h group_log.h letter.h member.h membership.h
       order_clocks.h order_machine.h order_state.h partial_snapshot.h participants.h promises.h replica.h
       snapshot_chunks.h snapshot_store.h state_check.h tidings.h time_keeper.h time_mark.h
       two_phase.h wal.h wal_format.h wal_recovery.h
  SRCS admin.cc adopt.cc dispatch_queue.cc entry.cc format.cc group_log.cc
       letter.cc machine_snapshot.cc member.cc member_snapshots.cc membership.cc order_clocks.cc order_machine.cc
       partial_snapshot.cc promises.cc replica.cc replica_agreement.cc replica_group.cc replica_leading.cc
       snapshot_chunks.cc snapshot_store.cc state_check.cc time_keeper.cc time_mark.cc two_phase.cc wal.cc
       wal_damage.cc wal_format.cc wal_recovery.cc
  DEPS base causality orders_core raft
  EXTERNAL absl)

bookstore_library(NAME order_executor_disk LAYER 3
  HDRS posix_disk.h SRCS posix_disk.cc DEPS order_executor_core)

# The one thread of the executor and its inbox: no gRPC and no database, so that TSan runs it.
bookstore_library(NAME order_executor_node LAYER 3
  HDRS inbox.h node.h peers.h SRCS node.cc node_group.cc node_report.cc
  DEPS base causality order_executor_core EXTERNAL absl threads)

bookstore_library(NAME order_executor LAYER 4
  HDRS database_clock.h event_log.h metrics.h options.h projector.h rpc_participants.h rpc_peers.h service.h status_log.h
       wire.h
  SRCS database_clock.cc event_log.cc metrics.cc options.cc projector.cc rpc_participants.cc
       rpc_peers.cc service.cc service_admin.cc service_group.cc status_log.cc wire.cc
  DEPS base causality contracts forced_breakers order_executor_disk order_executor_node orders postgres process rpc
       telemetry
  EXTERNAL absl threads)

bookstore_test(NAME order_executor_core_test LABELS fast pure DEPS order_executor_core order_executor_fakes
  SRCS admin_test.cc adopt_test.cc entry_test.cc group_log_test.cc leader_parts_test.cc lone_member_test.cc member_test.cc order_machine_test.cc replica_test.cc scenario_test.cc
       snapshot_chunks_test.cc snapshot_test.cc state_check_test.cc wal_test.cc replica_group_test.cc)
bookstore_test(NAME order_executor_disk_test DEPS order_executor_disk SRCS posix_disk_test.cc)
bookstore_test(NAME order_executor_node_test LABELS fast pure DEPS order_executor_fakes order_executor_node
  SRCS node_disk_test.cc node_group_test.cc node_test.cc node_time_test.cc)
bookstore_test(NAME order_executor_test DEPS order_executor order_executor_fakes
  SRCS projector_test.cc rpc_peers_test.cc service_test.cc status_log_test.cc)
bookstore_test(NAME order_executor_execution_test LABELS fast database
  DEPS order_executor inventory payment postgres_test_database SRCS execution_test.cc)

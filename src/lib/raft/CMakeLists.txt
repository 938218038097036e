bookstore_library(NAME raft PROFILE cpu_bound
  HDRS membership/changer.h codec.h membership/configuration.h core.h describe.h log_repair.h log/entry.h tracker.h log/log.h
       log/memory_storage.h message.h node.h quorum.h options.h
       read_queue.h ready.h log/storage.h types.h
  SRCS membership/changer.cc codec.cc membership/configuration.cc core.cc describe.cc log_repair.cc election.cc log/entry.cc
       follower.cc tracker.cc leader.cc log/log.cc membership.cc
       log/memory_storage.cc message.cc node.cc quorum.cc options.cc
       read_queue.cc reads.cc repair.cc
  DEPS base)

bookstore_test(NAME raft_test LABELS fast pure DEPS raft
  SRCS membership/changer_test.cc codec_test.cc describe_test.cc log_repair_test.cc log/log_test.cc node_test.cc tracker_test.cc quorum_test.cc)

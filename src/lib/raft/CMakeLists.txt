bookstore_library(NAME raft LAYER 1 PROFILE cpu_bound
  HDRS membership/changer.h codec.h membership/conf_change.h membership/configuration.h core.h describe.h log_repair.h log/entry.h tracker/inflights.h quorum/joint.h log/log.h
       quorum/majority.h log/memory_storage.h message.h node.h node_set.h options.h log/payload.h tracker/progress.h
       read_queue.h ready.h log/storage.h tracker/tracker.h types.h log/unstable.h
  SRCS membership/changer.cc codec.cc membership/conf_change.cc membership/configuration.cc core.cc describe.cc log_repair.cc election.cc log/entry.cc
       follower.cc tracker/inflights.cc quorum/joint.cc leader.cc log/log.cc quorum/majority.cc membership.cc
       log/memory_storage.cc message.cc node.cc node_set.cc options.cc log/payload.cc tracker/progress.cc
       read_queue.cc reads.cc repair.cc replication.cc tracker/tracker.cc log/unstable.cc
  DEPS base)

bookstore_test(NAME raft_test LABELS fast pure DEPS raft
  SRCS membership/changer_test.cc codec_test.cc describe_test.cc log_repair_test.cc log/log_test.cc node_test.cc tracker/progress_test.cc quorum/quorum_test.cc)

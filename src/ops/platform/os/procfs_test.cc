#include "platform/os/procfs.h"

#include <gtest/gtest.h>
#include <sys/prctl.h>
#include <unistd.h>

namespace bookstore::platform {
namespace {

TEST(MemoryUseDeathTest, NonDumpableProcessCountsWithItsResidentSizeWithoutRoot) {
  EXPECT_TRUE(memory_use(getpid()).proportional);
  const auto measure_parent = [] {
    if (geteuid() == 0 && setuid(65'534) != 0) _exit(2);
    const MemoryUse use = memory_use(getppid());
    _exit(!use.proportional && use.bytes > own_memory_bytes() ? 0 : 1);
  };
  prctl(PR_SET_DUMPABLE, 0);
  EXPECT_EXIT(measure_parent(), ::testing::ExitedWithCode(0), "");
  prctl(PR_SET_DUMPABLE, 1);
}

}  // namespace
}  // namespace bookstore::platform

#include "platform/supervisor/subprocess.h"

#include <gtest/gtest.h>
#include <sys/wait.h>

#include <algorithm>

#include "tests/harness/assert_ok.h"

namespace bookstore::platform {
namespace {

SubprocessSpec shell(const std::string& script) {
  return {.argv = {"/bin/sh", "-c", script}};
}

TEST(Subprocess, RunReturnsOutputAndExitStatus) {
  const auto finished = run_subprocess(shell("echo out; echo err >&2; exit 3"));
  ASSERT_OK(finished);
  EXPECT_EQ(finished->output, "out\nerr\n");
  EXPECT_FALSE(finished->ok());
  EXPECT_EQ(describe_exit(finished->wait_status), "exit code 3");
}

TEST(Subprocess, ChildDoesNotInheritAnIgnoredStopSignal) {
  const auto previous = signal(SIGINT, SIG_IGN);
  const auto finished = run_subprocess(shell("kill -INT $$"));
  signal(SIGINT, previous);
  ASSERT_OK(finished);
  EXPECT_TRUE(WIFSIGNALED(finished->wait_status));
}

TEST(FindProgram, SearchesOnlyAbsoluteFoldersOfPathForFiles) {
  const std::string before = std::getenv("PATH");
  setenv("PATH", (std::filesystem::relative("/bin").string() + ":/missing:/:/bin").c_str(), 1);
  EXPECT_EQ(find_program("sh"), "/bin/sh");
  EXPECT_EQ(find_program("tmp"), std::nullopt);
  setenv("PATH", before.c_str(), 1);
}

TEST(Subprocess, SpawnFailsForMissingProgram) {
  const auto child = spawn({.argv = {"/no/such/program"}});
  ASSERT_FALSE(child.ok());
  EXPECT_NE(child.status().message().find("/no/such/program"), absl::string_view::npos);
}

TEST(Subprocess, EnvironmentOverridesInheritedVariables) {
  setenv("BOOKSTORE_CHILD_TEST", "inherited", 1);
  SubprocessSpec spec = shell("echo $BOOKSTORE_CHILD_TEST");
  spec.environment = {"BOOKSTORE_CHILD_TEST=ours"};
  const auto finished = run_subprocess(spec);
  ASSERT_OK(finished);
  EXPECT_EQ(finished->output, "ours\n");
}

TEST(Subprocess, AppliesNiceness) {
  SubprocessSpec spec = shell("nice");
  const int ours = std::stoi(run_subprocess(spec)->output);
  spec.niceness = 3;
  EXPECT_EQ(std::stoi(run_subprocess(spec)->output), std::min(19, ours + 3));
}

TEST(Subprocess, AppliesBatchScheduling) {
  SubprocessSpec spec = shell("chrt -p $$");
  spec.batch_scheduling = true;
  EXPECT_NE(run_subprocess(spec)->output.find("SCHED_BATCH"), std::string::npos);
}

TEST(Subprocess, RunsInOwnProcessGroup) {
  const auto child = spawn(shell("read never"));
  ASSERT_OK(child);
  int wait_status = 0;
  ASSERT_EQ(waitpid(child->pid, &wait_status, 0), child->pid);
  const auto finished =
      run_subprocess(shell("test $(cut -d ' ' -f 5 /proc/$$/stat) -eq $$ && echo own"));
  ASSERT_OK(finished);
  EXPECT_EQ(finished->output, "own\n");
}

// Kills an intermediate parent and detects its child's exit through a pipe that the child holds.
TEST(Subprocess, DiesWhenParentIsKilled) {
  int child_pipe[2];
  ASSERT_EQ(pipe(child_pipe), 0);
  const pid_t parent = fork();
  if (parent == 0) {
    close(child_pipe[0]);
    SubprocessSpec spec{
        .argv = {"/bin/sh", "-c",
                 "trap '' TERM INT HUP; echo up; while :; do read x; done < /dev/zero"},
        .inherit_output = true};
    dup2(child_pipe[1], STDOUT_FILENO);
    close(child_pipe[1]);
    const auto child = spawn(spec);
    if (!child.ok()) _exit(1);
    for (;;) pause();
  }
  close(child_pipe[1]);
  char text[3];
  ASSERT_EQ(read(child_pipe[0], text, sizeof text), 3) << "the child never ran";
  kill(parent, SIGKILL);
  ASSERT_EQ(waitpid(parent, nullptr, 0), parent);
  // Returns only when the child, the pipe's last writer, has exited. CTest's timeout bounds the
  // wait.
  EXPECT_EQ(read(child_pipe[0], text, sizeof text), 0);
  close(child_pipe[0]);
}

}  // namespace
}  // namespace bookstore::platform

"""A simulated computer: one process tree with its own namespaces and cgroups."""

import contextlib
import os
import pathlib
import signal
import subprocess
import zlib

import programs
from support.namespaces import network_of
from waiting import wait_for

BOOT = pathlib.Path(__file__).resolve().parent / "boot"
SYSTEM_PATH = "/usr/sbin:/usr/bin:/sbin:/bin"


def own_cgroups():
    """Returns this process's cgroup folder in each cgroup v1 hierarchy, by the hierarchy's mount options."""
    entries = (line.split(":", 2) for line in pathlib.Path("/proc/self/cgroup").read_text().splitlines())
    folders = {
        options: pathlib.Path("/sys/fs/cgroup", options.removeprefix("name="), path.lstrip("/"))
        for _, options, path in entries
        if options
    }
    return {options: folder for options, folder in folders.items() if folder.is_dir()}


def remove_cgroup(folder):
    """Removes a cgroup and its descendants. Returns False while one of them has a process."""
    with contextlib.suppress(OSError):
        for descendant, _, _ in os.walk(folder, topdown=False):
            os.rmdir(descendant)
    return not os.path.exists(folder)


class Machine:
    """All state is in the folder STATE/NAME, so another process can use or stop a running machine."""

    def __init__(self, state, name):
        self.name = name
        self.folder = state / name
        self._pid_file = self.folder / "pid"
        self._cgroups_file = self.folder / "cgroups"
        self._process = None

    @property
    def pid(self):
        """The process that holds the namespaces, or None if the machine is off."""
        with contextlib.suppress(OSError, ValueError):
            pid = int(self._pid_file.read_text())
            # The id of a process that has ended may have been reused.
            if bytes(self.folder) in pathlib.Path(f"/proc/{pid}/cmdline").read_bytes().split(b"\0"):
                return pid
        return None

    def boot(self, script, variables, detach):
        """Runs boot/SCRIPT as the machine's only child of init. Without `detach`, it ends with this process."""
        self.power_off()
        (self.folder / "log").mkdir(parents=True, exist_ok=True)
        environment = {
            "PATH": SYSTEM_PATH,
            "PROGRAMS": str(programs.PREFIX),
            "HIERARCHIES": " ".join(own_cgroups()),
            **variables,
        }
        command = [
            "sh",
            "-ec",
            'while read -r group; do echo $$ >"$group/cgroup.procs"; done <"$0"; exec "$@"',
            self._create_cgroups(),
            *([] if detach else ["setpriv", "--pdeathsig", "KILL"]),
            "unshare",
            "--net",
            "--mount",
            "--pid",
            "--uts",
            "--ipc",
            "--cgroup",
            "--kill-child",
            "catatonit",
            "--",
            "bash",
            BOOT / script,
            self.folder,
        ]
        with open(self.folder / "log/boot.log", "w") as log:
            self._process = subprocess.Popen(
                command, env=environment, stdin=subprocess.DEVNULL, stdout=log, stderr=log, start_new_session=True
            )
        self._pid_file.write_text(str(self._process.pid))
        wait_for(self._has_booted, f"{self.name} to boot", interval_seconds=0.1)

    def _has_booted(self):
        if self._process.poll() is not None:
            raise RuntimeError(f"{self.name} failed to boot:\n{self.log_ends()}")
        return "booted" in (self.folder / "log/boot.log").read_text().splitlines()

    def log_ends(self):
        """Returns the last lines that each of the machine's daemons has logged."""
        return "\n".join(
            f"{log.name}: {line}"
            for log in sorted(self.folder.glob("log/*.log"))
            for line in log.read_text(errors="replace").splitlines()[-5:]
        )

    def _create_cgroups(self):
        # Children of the caller's cgroups remain subject to the caller's limits.
        name = f"bookstore-{zlib.crc32(bytes(self.folder)):08x}-{self.name}"
        groups = [parent / name for parent in own_cgroups().values()]
        self._cgroups_file.write_text("".join(f"{group}\n" for group in groups))
        for group in groups:
            group.mkdir(exist_ok=True)
            for setting in ("cpuset.cpus", "cpuset.mems"):  # A new cpuset is empty and accepts no process.
                if (group / setting).exists():
                    (group / setting).write_text((group.parent / setting).read_text())
        return self._cgroups_file

    def power_off(self):
        """Kills every process of the machine. The kernel then removes its mounts and interfaces."""
        if pid := self.pid:
            os.kill(pid, signal.SIGKILL)
        if self._process:
            self._process.wait()
        if self._cgroups_file.exists():
            for group in self._cgroups_file.read_text().splitlines():
                wait_for(lambda: remove_cgroup(group), f"the processes of {self.name} to end", interval_seconds=0.1)
            self._cgroups_file.unlink()
        self._pid_file.unlink(missing_ok=True)

    def run(self, *command, **options):
        """Runs a command with the machine's files and network. `options` are those of subprocess.run()."""
        return subprocess.run(
            [
                "nsenter",
                f"--target={self.pid}",
                "--mount",
                "--net",
                f"--pid=/proc/{self.pid}/ns/pid_for_children",
                *command,
            ],
            env={"PATH": SYSTEM_PATH},
            check=True,
            stdout=subprocess.PIPE,
            **options,
        ).stdout

    def _cpu_cgroup(self):
        groups = map(pathlib.Path, self._cgroups_file.read_text().splitlines())
        return next(group for group in groups if (group / "cpu.shares").exists())

    def set_cpu_weight(self, weight):
        """While the host is busy, the machine gets `weight` times the CPU time of an ordinary process."""
        (self._cpu_cgroup() / "cpu.shares").write_text(str(1024 * weight))

    @contextlib.contextmanager
    def cpu_limit(self, cpus):
        """In this block, all processes of the machine together get this much CPU time per second."""
        group = self._cpu_cgroup()
        (group / "cpu.cfs_quota_us").write_text(str(round(cpus * int((group / "cpu.cfs_period_us").read_text()))))
        try:
            yield
        finally:
            (group / "cpu.cfs_quota_us").write_text("-1")

    def network(self):
        """Sockets, threads and processes that the calling thread creates in this block use the machine's network."""
        if not (pid := self.pid):
            raise RuntimeError(f"{self.folder} is not running")
        return network_of(pid)

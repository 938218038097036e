"""Samples of a process's memory, threads and descriptors, and the rule by which they are flat."""

import collections
import os
import pathlib
import statistics

Sample = collections.namedtuple("Sample", "seconds process pid memory_kib threads descriptors")
Trend = collections.namedtuple("Trend", "early late allowed flat")

GROWTH_MAX = {"memory_kib": 1024, "threads": 2, "descriptors": 4}
SAMPLES_MIN = 15


def sample(seconds, process, pid):
    """Returns None if the process has exited. Memory excludes mapped files, which the kernel loads and evicts."""
    try:
        status = dict(line.split(":", 1) for line in pathlib.Path(f"/proc/{pid}/status").read_text().splitlines())
        memory_kib = sum(int(status[name].split()[0]) for name in ("RssAnon", "VmSwap"))
        return Sample(seconds, process, pid, memory_kib, int(status["Threads"]), len(os.listdir(f"/proc/{pid}/fd")))
    except (FileNotFoundError, ProcessLookupError, KeyError):
        return None


def trend(samples, resource):
    """Compares the medians of the first and the last third of one service's samples, so that short peaks do not count.

    A restart frees what has leaked, so the samples of several processes are never flat.
    """
    assert len(samples) >= SAMPLES_MIN, "too few samples"
    third = len(samples) // 3
    early, late = (
        statistics.median_low(getattr(each, resource) for each in part) for part in (samples[:third], samples[-third:])
    )
    allowed = GROWTH_MAX[resource]
    return Trend(early, late, allowed, late - early <= allowed and len({each.pid for each in samples}) == 1)

"""Access to the network of another process. It needs root."""

import contextlib
import ctypes

CLONE_NEWNET = 0x40000000
LIBC = ctypes.CDLL(None, use_errno=True)


def set_network(namespace_file):
    if LIBC.setns(namespace_file.fileno(), CLONE_NEWNET) != 0:
        raise OSError(ctypes.get_errno(), "cannot enter a network namespace")


@contextlib.contextmanager
def network_of(pid):
    """Sockets, threads and processes that the calling thread creates in this block use the network of `pid`."""
    with open("/proc/thread-self/ns/net") as previous, open(f"/proc/{pid}/ns/net") as target:
        set_network(target)
        try:
            yield
        finally:
            set_network(previous)

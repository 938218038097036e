"""Polling with a deadline."""

import threading
import time

TIMEOUT_SECONDS = 300  # Only a failing test waits this long.

_thread = threading.local()


def observed(source, value):
    """Returns `value` and keeps it for the message of wait_for(), because most conditions return only False."""
    _thread.observation = source, value
    return value


def wait_for(condition, description, seconds=30, interval_seconds=0.1):
    """Polls `condition` and returns its first true result. After `seconds`, fails with what it last observed."""
    deadline = time.monotonic() + seconds
    _thread.observation = None
    while not (result := condition()):
        if time.monotonic() >= deadline:
            source, value = _thread.observation or ("the condition", result)
            raise AssertionError(
                f"timed out after {seconds} s waiting for {description}; {source} returned {value!r:.4000}"
            )
        time.sleep(interval_seconds)
    return result

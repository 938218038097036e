"""Polling with a deadline."""

import time


def wait_for(condition, description, seconds=180, interval_seconds=0.5):
    """Polls `condition` and returns its first true result. Raises TimeoutError after `seconds`."""
    deadline = time.monotonic() + seconds
    while not (result := condition()):
        if time.monotonic() > deadline:
            raise TimeoutError(f"timed out after {seconds} s waiting for {description}")
        time.sleep(interval_seconds)
    return result

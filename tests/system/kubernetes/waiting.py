"""The deadline and the polling interval for changes in a cluster."""

from support import waiting


def wait_for(condition, description, seconds=180, interval_seconds=0.5):
    return waiting.wait_for(condition, description, seconds, interval_seconds)

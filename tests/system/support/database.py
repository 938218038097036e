"""Runs SQL with psql."""

import subprocess

from support.platforms import read_endpoints
from support.waiting import observed


def _psql(url, statement):
    command = ["psql", url, "-XAtq", "-v", "ON_ERROR_STOP=1", "-c", statement]
    return observed(statement, subprocess.check_output(command, text=True))


def sql(platform, statement):
    """Runs a statement as the owner of the platform's database and returns the unaligned output."""
    return _psql(read_endpoints(platform)["database"], statement).strip()


def sql_rows(url, statement):
    """Runs a statement in any database and returns the lines of the unaligned output."""
    return _psql(url, statement).splitlines()

"""Crashes a shop within a transaction that belongs to no single order, which tests/crash_points cannot reach."""

import concurrent.futures
import subprocess

from support.database import sql
from support.platforms import read_endpoints
from support.repository_shop import freeze_tree, kill_all
from support.waiting import wait_for


def crash_after_write(platform, table, action):
    """Calls `action`, and kills all processes when it has written a row of `table` but not yet committed it.

    The platform must be running, and is started again with its default options.
    """
    sql(
        platform,
        f"""CREATE FUNCTION catalogue.pause() RETURNS trigger LANGUAGE plpgsql
                        AS 'BEGIN PERFORM pg_advisory_xact_lock_shared(0, 0), pg_sleep(60); RETURN NULL; END';
                      CREATE TRIGGER pause AFTER INSERT OR UPDATE ON {table}
                        FOR EACH ROW EXECUTE FUNCTION catalogue.pause()""",
    )
    # Unlike a wait event, a lock is visible to other roles. The query fails while `action` restarts the server.
    query = [
        "psql",
        read_endpoints(platform)["database"],
        "-XAtc",
        "SELECT pid FROM pg_locks WHERE locktype = 'advisory' AND classid = 0 AND objid = 0",
    ]
    with concurrent.futures.ThreadPoolExecutor() as pool:
        call = pool.submit(action)
        wait_for(lambda: call.done() or subprocess.run(query, capture_output=True).stdout, f"a write to {table}", 120)
        assert not call.done(), call.result()
        kill_all(freeze_tree(int((platform.state / "lock").read_text())))
    platform.up()
    sql(platform, "DROP FUNCTION catalogue.pause CASCADE")

"""A shop with continuous backup, the loss of its disk during sales, and the check of what the restore has lost."""

import concurrent.futures
import contextlib
import os
import pathlib
import shutil
import signal
import subprocess
import threading
import time

from support.database import sql_rows
from support.recovery_shop import SupervisedShop
from support.waiting import wait_for

ORDERS_PER_SECOND = 5
LOSS_SECONDS_MAX = 60


def freeze_tree(pid):
    """Stops a process and its descendants, so that none reacts to the death of another. Returns their ids."""
    frozen = []
    with contextlib.suppress(ProcessLookupError):
        os.kill(pid, signal.SIGSTOP)
        frozen.append(pid)
    for child in subprocess.run(["pgrep", "-P", str(pid)], capture_output=True).stdout.split():
        frozen += freeze_tree(int(child))
    return frozen


def has_exited(pid):
    try:
        return ") Z " in pathlib.Path(f"/proc/{pid}/stat").read_text()
    except OSError:
        return True


def kill_all(processes):
    for pid in reversed(processes):
        with contextlib.suppress(ProcessLookupError):
            os.kill(pid, signal.SIGKILL)
    wait_for(lambda: all(map(has_exited, processes)), "the processes to exit")


class RepositoryShop(SupervisedShop):
    """The repository and the passphrase are outside the state folder. Pass them to up()."""

    def __init__(self, server, template):
        super().__init__(server, template)
        self.repository, self.passphrase = self.folder / "repository", self.folder / "passphrase"
        self.passphrase.touch(0o600)
        self.passphrase.write_text(os.urandom(16).hex())
        self.destroyed_at = None  # by time.monotonic()

    def archive(self):
        """Waits until all commits so far are in the repository."""
        superuser = self.database.replace("bookstore@", "postgres@")
        (name,) = sql_rows(superuser, "SELECT pg_walfile_name(pg_switch_wal())")
        wait_for(lambda: sql_rows(superuser, "SELECT last_archived_wal FROM pg_stat_archiver")[0] >= name, name, 120)

    def destroy(self):
        """Kills every process and deletes the state folder."""
        processes = freeze_tree(int((self.state / "lock").read_text()))
        self.destroyed_at = time.monotonic()
        kill_all(processes)
        shutil.rmtree(self.state)

    def restore(self, *options, exits=(0,)):
        return self.run("restore", self.repository, "--backup-passphrase-file", self.passphrase, *options, exits=exits)


class Sales:
    """Sends checkouts at a constant rate for the duration of a `with` block."""

    def __init__(self, shop):
        self.accepted = {}  # by buyer: when the checkout was sent, by time.monotonic()
        self.failed = {}  # by buyer: the status and the error code
        self._shop, self._done, self._thread = shop, threading.Event(), threading.Thread(target=self._sell)

    def __enter__(self):
        self._thread.start()
        return self

    def __exit__(self, *_):
        self._done.set()
        self._thread.join()

    def wait_for(self, orders):
        wait_for(lambda: len(self.accepted) >= orders, f"{orders} orders", 120 + orders / ORDERS_PER_SECOND)

    def _sell(self):
        start, count = time.monotonic(), 0
        with concurrent.futures.ThreadPoolExecutor(64) as pool:
            while not self._done.wait(start + count / ORDERS_PER_SECOND - time.monotonic()):
                pool.submit(self._buy, f"sale-{count}")
                count += 1

    def _buy(self, buyer):
        sent, result = time.monotonic(), self._shop.checkout(buyer)
        if result[0] == 202:
            self.accepted[buyer] = sent
        else:
            self.failed[buyer] = result


def verify_loss(shop, sales, output):
    """Checks a shop after a take-over that printed `output`, resolves the lost orders, and returns their ids."""
    restored = set(sql_rows(shop.database, "SELECT order_id FROM orders.orders"))
    missing = {buyer for buyer in sales.accepted if shop.orders[buyer][0] not in restored}
    seconds = max((shop.destroyed_at - sales.accepted[buyer] for buyer in missing), default=0)
    print(f"lost {len(missing)} of {len(sales.accepted)} orders, from the last {seconds:.1f} s")
    assert seconds <= LOSS_SECONDS_MAX

    # No record remains of an order that was accepted but had not yet reached the provider.
    at_provider = set(sql_rows(shop.provider, "SELECT split_part(key, ':', 1) FROM sandbox.operation"))
    shop.forgotten = {buyer for buyer in missing if shop.orders[buyer][0] not in at_provider}
    # These buyers never learned the id of their order. verify() still checks their charges by idempotency key.
    for buyer in sales.failed:
        wait_for(lambda: shop.checkout(buyer) in ((202, None), (409, "order_lost")), f"the retry of {buyer}")
        del shop.orders[buyer]
    lost = shop.verify(lost=None)
    for order in lost:
        assert order in output
        shop.run("reconcile", "--resolve", order, "--note", "refunded")
    shop.run("audit", "--wait", 30)
    return lost

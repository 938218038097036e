#!/usr/bin/env python3
"""Runs one experiment of docs/tour.md on a platform that was started with --fault-injection."""

import argparse
import concurrent.futures
import contextlib
import http.client
import json
import pathlib
import signal
import subprocess
import sys
import time
import uuid

ROOT = pathlib.Path(__file__).resolve().parents[1]
TIMEOUT_SECONDS = 60
STOP_SIGNALS = (signal.SIGINT, signal.SIGTERM, signal.SIGHUP)


class Shop:
    def __init__(self, state):
        self.state = state
        self.address = json.loads((state / "endpoints.json").read_text())["http"].removeprefix("http://")
        self.authorization = {"Authorization": "Bearer " + (state / "admin.token").read_text().strip()}
        if self.request("/admin/v1/faults", headers=self.authorization)[0] != 200:  # This protects a real shop.
            raise PermissionError("fault injection is off")

    def request(self, path, body=None, headers=()):
        with contextlib.closing(http.client.HTTPConnection(self.address, timeout=TIMEOUT_SECONDS)) as connection:
            connection.request(
                "POST" if body else "GET",
                path,
                body and json.dumps(body),
                {"Content-Type": "application/json", **dict(headers)},
            )
            response = connection.getresponse()
            return response.status, json.load(response)

    def admin(self, path, body=None):
        status, result = self.request(f"/admin/v1/{path}", body, self.authorization)
        if status >= 400:
            sys.exit(f"error: {path}: {result.get('detail', result['title'])}")
        return result

    def command(self, *arguments):
        return subprocess.check_output(
            [ROOT / "build/release/bin/bookstore", *arguments, "--state", self.state], text=True, start_new_session=True
        )  # Ctrl-C must not interrupt an undo.

    def checkout(self, expected=202, postal_code="50090", **fields):
        """Places the example order as a new shopper."""
        key = str(uuid.uuid4())
        order = json.loads((ROOT / "docs/order.json").read_text()) | fields
        order["customer"]["email"] = f"{key}@example.org"
        order["billing_address"]["postal_code"] = postal_code
        status, result = self.request("/v1/checkout", order, {"Idempotency-Key": key})
        if status != expected:
            sys.exit(f"error: the checkout returned {status}: {result}")
        return result

    def completed(self, order):
        return wait_for(
            "the order to complete",
            lambda: self.admin(f"orders/{order['id']}"),
            lambda current: current["status"] == "completed",
        )

    def events(self, order_id):
        return wait_for(
            "the clean-up",
            lambda: self.admin(f"orders/{order_id}/timeline"),
            lambda timeline: timeline["complete"] and timeline["cleaned_up"],
        )["events"]

    @contextlib.contextmanager
    def frozen(self, process):
        try:
            self.admin("faults", {"action": "freeze", "process": process})
            print(f"-- {process} is frozen")
            yield
        finally:
            self.admin("faults", {"action": "heal", "process": process})
            print(f"-- {process} runs again")


def wait_for(subject, read, done):
    deadline = time.monotonic() + TIMEOUT_SECONDS
    while not done(value := read()):
        if time.monotonic() > deadline:
            sys.exit(f"error: timed out waiting for {subject}; './bookstore cluster why --state FOLDER' lists problems")
        time.sleep(0.05)
    return value


def validation(shop):
    with shop.frozen("fraud"):
        start = time.monotonic()
        problem = shop.checkout(expected=422, postal_code="5")
        print(f"422 {problem['code']} after {(time.monotonic() - start) * 1000:.0f} ms")
    for event in shop.events(problem["order_id"]):
        if "Seal" not in event["event"]:
            print(f"{event['host']:16}{event['event']}")


def clocks(shop):
    # On a busy host, verification can reply before the call to fraud detection is sent, which orders the two checks.
    def concurrent_checks(events):
        return any(event["event"] == "scored" and "verification" not in event["clock"] for event in events)

    events = wait_for(
        "an order with concurrent checks", lambda: shop.events(shop.completed(shop.checkout())["id"]), concurrent_checks
    )
    hosts = [events[0]["host"], "verification", "fraud", "suggestions"]
    print(f"clock: [{', '.join(hosts)}]")
    for event in events:
        if event["event"] in ("received", "billing checked", "scored", "send Tokenise (payment)", "send Seal reply"):
            print(f"{[event['clock'].get(host, 0) for host in hosts]!s:16}{event['host']:16}{event['event']}")
    print("-- all checkers have cleared the order")


def breaker(shop):
    def search():
        start = time.monotonic()
        # A new query each time, so that no cache responds.
        status, result = shop.request(f"/v1/books?q=sea+voyage+{uuid.uuid4().hex[:6]}")
        outcome = f"error {status}" if status != 200 else "keywords only" if result["degraded"] else "full search"
        return f"{(time.monotonic() - start) * 1000:5.0f} ms, {outcome}"

    def search_and_read_state(count):
        with concurrent.futures.ThreadPoolExecutor(count) as pool:
            results = [pool.submit(search) for _ in range(count)]
        state = next(
            item["state"]
            for item in shop.admin("breakers")["items"]
            if (item["target"], item["traffic_class"]) == ("suggestions", "browse")
        )
        print(f"{count:2} x {results[0].result():24} breaker: {state}")
        return state

    search_and_read_state(1)
    with shop.frozen("suggestions"):
        wait_for("the breaker to open", lambda: search_and_read_state(10), lambda state: state == "open")
        search_and_read_state(1)
    wait_for("the breaker to close", lambda: search_and_read_state(1), lambda state: state == "closed")


def process_of(member_id):
    return "executor" if member_id == 1 else f"executor-{member_id}"


def whole(cluster):
    return all(
        member["role"] in ("leader", "follower") and member["term"] == cluster["term"] for member in cluster["members"]
    )


def election(shop):
    def show(subject, done):
        cluster = wait_for(subject, lambda: shop.admin("cluster"), lambda now: now["leader"] and done(now))
        print(
            f"term {cluster['term']}:", ", ".join(f"{member['id']} {member['role']}" for member in cluster["members"])
        )
        return cluster

    old = show("all members", whole)["leader"]
    with shop.frozen(process_of(old)):
        show("a new leader", lambda cluster: cluster["leader"] != old)
        print("a new order is", shop.completed(shop.checkout())["status"])
    show("the old leader to follow", whole)


def logs_of(cluster):
    return [member["log"] for member in cluster["members"] if member["log"]]


def last_index(log):
    return log["first"] + len(log["terms"]) - 1


def show_logs(shop, subject, done):
    """Waits for a state of the cluster, and prints the terms of the last entries, uncommitted ones in parentheses."""
    cluster = wait_for(subject, lambda: shop.admin("cluster"), lambda now: logs_of(now) and done(now))
    for member in cluster["members"]:
        line = f"{member['id']} {member['role']:12}"
        if log := member["log"]:
            entries = [
                f"{term}" if index <= log["committed"] else f"({term})"
                for index, term in enumerate(log["terms"], log["first"])
            ]
            line += f"commit {log['committed']}, last {last_index(log)}: {' '.join(entries[-12:])}"
        print(line.rstrip())
    return cluster


def replication(shop):
    def agree_after(cluster, index):
        indexes = {end for log in logs_of(cluster) for end in (log["committed"], last_index(log))}
        return len(indexes) == 1 and min(indexes) > index

    def show_agreement(index):
        return show_logs(shop, "equal logs", lambda now: whole(now) and agree_after(now, index))

    def followers():
        cluster = wait_for("all members", lambda: shop.admin("cluster"), whole)
        return [process_of(member["id"]) for member in cluster["members"] if member["role"] == "follower"]

    def order_without_majority():
        with contextlib.ExitStack() as faults:
            for process in followers():
                faults.enter_context(shop.frozen(process))
            order = shop.checkout()
            log = logs_of(show_logs(shop, "the leader to step down", lambda now: not now["leader"]))[0]
            print("a new order is", shop.admin(f"orders/{order['id']}")["status"])
        print("the order is", shop.completed(order)["status"])
        show_agreement(log["committed"])
        return log

    start = logs_of(show_agreement(0))[0]["committed"]
    with shop.frozen(followers()[0]):
        print("a new order is", shop.completed(shop.checkout())["status"])
        show_logs(shop, "the majority to commit", lambda now: agree_after(now, start))
    show_agreement(start)
    # On a busy host, the leader can step down before it appends an entry.
    wait_for("an uncommitted entry", order_without_majority, lambda log: last_index(log) > log["committed"])


def queue(shop):
    capacity = json.loads(shop.command("cluster", "settings", "--json"))["executing_capacity"]
    with contextlib.ExitStack() as undo:
        undo.callback(shop.command, "cluster", "settings", "--executing", str(capacity))
        shop.command("cluster", "settings", "--executing", "1")
        with shop.frozen("inventory"):
            shop.checkout()  # Occupies the only slot.
            orders = {
                f"{name}-{n}": shop.checkout(shipping_class=name)
                for name in ("economy", "standard", "express")
                for n in (1, 2)
            }
            wait_for("the queue", lambda: shop.admin("cluster")["orders"], lambda now: now["waiting"] >= len(orders))
            print("accepted:", *orders)
        for at, name in sorted((shop.completed(order)["updated_at"], name) for name, order in orders.items()):
            print(at, "completed", name)


def stop(*_):
    """Ignores further signals, so that the experiment can undo its changes."""
    for number in STOP_SIGNALS:
        signal.signal(number, signal.SIG_IGN)
    sys.exit("interrupted")


def main():
    experiments = {run.__name__: run for run in (validation, clocks, breaker, election, replication, queue)}
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("experiment", choices=experiments)
    parser.add_argument(
        "--state", type=pathlib.Path, default=ROOT / "var-tour", help="state folder (default: var-tour)"
    )
    options = parser.parse_args()
    for number in STOP_SIGNALS:
        signal.signal(number, stop)
    try:
        experiments[options.experiment](Shop(options.state))
    except (OSError, subprocess.CalledProcessError) as error:
        sys.exit(f"error: {error}; start the platform as in docs/tour.md")


if __name__ == "__main__":
    main()

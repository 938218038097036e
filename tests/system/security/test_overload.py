"""Attacks the shop from one address, while another client buys and searches and an operator uses the console."""

import asyncio
import collections
import contextlib
import json
import multiprocessing
import random
import resource
import socket
import time
import uuid

import pytest

from support.shop_client import admin_token, checkout, checkout_body, request
from support.waiting import wait_for

SHOPPER_PAUSE_SECONDS = 0.1


def raw_request(method, path, headers, body=""):
    lines = [
        f"{method} {path} HTTP/1.1",
        "Host: shop",
        *(f"{name}: {value}" for name, value in headers.items() if value),
    ]
    return "\r\n".join([*lines, f"Content-Length: {len(body)}", "", body]).encode()


async def read_response(reader):
    """Reads one response and returns its status. For an event stream, reads only the headers."""
    head = (await reader.readuntil(b"\r\n\r\n")).decode().lower()
    _, has_length, rest = head.partition("content-length: ")
    await reader.readexactly(int(rest.split()[0]) if has_length else 0)
    return int(head.split()[1])


def repeat(next_request, pause_seconds=0):
    """Returns a behaviour that sends requests on one connection, and keeps an event stream open."""

    async def behaviour(reader, writer, counts):
        while True:
            writer.write(sent := next_request())
            status = await read_response(reader)
            counts[status] += 1
            if status == 200 and b"/events " in sent:
                await reader.read()
            await asyncio.sleep(pause_seconds)

    return behaviour


def stall(sent):
    """Returns a behaviour that sends these bytes and waits until the server closes the connection."""

    async def behaviour(reader, writer, counts):
        writer.write(sent)
        await reader.read()

    return behaviour


async def read_nothing(reader, writer, counts):
    writer.transport.pause_reading()
    writer.write(raw_request("GET", "/openapi.json", {}) * 40)
    while writer.get_extra_info("socket").getsockopt(socket.SOL_SOCKET, socket.SO_ERROR) == 0:
        await asyncio.sleep(1)


async def run_attack(port, behaviours, pipe):
    """Holds one connection per behaviour. Reports when all have started, and the counts when `pipe` is readable."""
    counts = collections.Counter()

    async def reconnect(behaviour):
        while True:
            with contextlib.suppress(OSError, asyncio.IncompleteReadError):
                reader, writer = await asyncio.open_connection("127.0.0.1", port)
                counts["connections"] += 1
                with contextlib.closing(writer):
                    await behaviour(reader, writer, counts)
            await asyncio.sleep(0.2)

    tasks = [asyncio.create_task(reconnect(behaviour)) for behaviour in behaviours]
    while counts["connections"] < len(tasks):
        await asyncio.sleep(0.01)
    pipe.send("started")
    while not pipe.poll():
        await asyncio.sleep(0.05)
    pipe.send(dict(counts))


@contextlib.contextmanager
def attack(shop, behaviours):
    """Runs the attack in another process. The result is filled with its counts when the block ends."""

    def main():
        hard_limit = resource.getrlimit(resource.RLIMIT_NOFILE)[1]
        resource.setrlimit(resource.RLIMIT_NOFILE, (min(8192, hard_limit), hard_limit))
        asyncio.run(run_attack(shop.port, behaviours, theirs))

    ours, theirs = multiprocessing.Pipe()
    process = multiprocessing.get_context("fork").Process(target=main)
    process.start()
    try:
        assert ours.poll(30) and ours.recv() == "started"
        yield (counts := {})
        ours.send("stop")
        assert ours.poll(30)
        counts.update(ours.recv())
    finally:
        process.kill()
        process.join()


def order_in_review(shop):
    """Returns an order that does not change, so that its streams stay open."""
    order = checkout(shop, checkout_body(email=f"{uuid.uuid4().hex}@mailinator.com", quantity=12)).json
    assert order["status"] == "in_review"
    return order


def streams_and_long_polls(shop, attacker, order_count=1):
    paths = [f"/v1/orders/{order_in_review(shop)['id']}" for _ in range(order_count)]
    behaviours = []
    for index in range(1068):
        path, headers = paths[index % order_count], {"X-Forwarded-For": attacker}
        if index < 768:
            sent = raw_request("GET", path + "/events", headers)
        else:
            sent = raw_request("GET", path, {**headers, "Prefer": "wait=30", "If-None-Match": "*"})
        behaviours.append(repeat(lambda sent=sent: sent, pause_seconds=1))
    return behaviours


def repeated_checkouts(shop, attacker):
    return 300 * [
        repeat(
            lambda: raw_request(
                "POST",
                "/v1/checkout",
                {"X-Forwarded-For": attacker, "Content-Type": "application/json", "Idempotency-Key": uuid.uuid4()},
                json.dumps(checkout_body(expiry_year=2020)),
            )
        )
    ]


def repeated_searches(shop, attacker):
    return 64 * [
        repeat(
            lambda: raw_request(
                "GET", "/v1/books?q=" + "+".join(uuid.uuid4().hex[:9] for _ in range(20)), {"X-Forwarded-For": attacker}
            )
        )
    ]


def key_guessing(shop, attacker):
    return 64 * [
        repeat(
            lambda: raw_request("GET", "/v1/checkout", {"X-Forwarded-For": attacker, "Idempotency-Key": uuid.uuid4()})
        )
    ]


def token_guessing(shop, attacker):
    return 64 * [
        repeat(
            lambda: raw_request(
                "POST",
                "/admin/v1/session",
                {"X-Forwarded-For": attacker, "Authorization": f"Bearer {uuid.uuid4().hex * 2}"},
            )
        )
    ]


# Each attack returns the behaviours of its connections, given the shop and the attacker's address.
ATTACKS = {
    "streams_from_loopback": lambda shop, attacker: streams_and_long_polls(shop, None),
    "streams_of_many_orders": lambda shop, attacker: streams_and_long_polls(shop, attacker, order_count=8),
    "repeated_checkouts": repeated_checkouts,
    "repeated_searches": repeated_searches,
    "key_guessing": key_guessing,
    "token_guessing": token_guessing,
    "idle_connections": lambda shop, attacker: 1200 * [stall(b"")],
    "slow_headers": lambda shop, attacker: 1200 * [stall(b"GET /v1/books HTTP/1.1\r\nHost: shop\r\n")],
    "slow_bodies": lambda shop, attacker: 1200 * [stall(raw_request("POST", "/v1/checkout", {}, "{}")[:-1])],
    "slow_readers": lambda shop, attacker: 1200 * [read_nothing],
}
SLICE = ("streams_from_loopback", "repeated_checkouts", "repeated_searches", "slow_headers")
WITHOUT_REQUESTS = ("idle_connections", "slow_headers", "slow_bodies", "slow_readers")


def console_works(shop):
    """Returns true if the console's page, order list and feed and the health probe all respond."""
    token = admin_token(shop)
    statuses = [
        request(shop, "GET", "/console").status,
        request(shop, "GET", "/healthz").status,
        request(shop, "GET", "/admin/v1/orders", token=token).status,
    ]
    with socket.create_connection(("127.0.0.1", shop.port), timeout=10) as feed:
        feed.sendall(raw_request("GET", "/admin/v1/events", {"Authorization": f"Bearer {token}"}))
        statuses.append(int(feed.recv(64).split()[1]))
    return statuses == [200] * 4


def shop_honestly(shop, network, rounds):
    """Buys and searches once per round, without retries, and returns the number of successes of each."""
    successes = collections.Counter()
    books = request(shop, "GET", "/v1/books?limit=100").json["items"]
    copies = [book["id"] for book in books for _ in range(book["available"])]
    for index, book in enumerate(random.sample(copies, rounds)):
        # Ten cards per address stay below the fraud rules.
        client = f"{network}.0.{index // 10}.7"
        with contextlib.suppress(OSError):
            response = checkout(shop, checkout_body(book=book), client=client)
            successes["checkouts"] += response.status == 202
            if response.status != 202:
                print("checkout:", response.text)
        with contextlib.suppress(OSError):
            response = request(shop, "GET", f"/v1/books?q=a+story+about+{index}+dragons", client=client)
            successes["searches"] += response.status == 200
            successes["semantic"] += response.status == 200 and not response.json["degraded"]
        if index % 10 == 0:
            assert console_works(shop)
        time.sleep(SHOPPER_PAUSE_SECONDS)
    return successes


@pytest.mark.parametrize(
    "name", [pytest.param(name, marks=() if name in SLICE else pytest.mark.long) for name in ATTACKS]
)
def test_other_clients_are_served_during_attack(shop, pytestconfig, name):
    rounds = 10 if pytestconfig.getoption("slice") else 100
    number = list(ATTACKS).index(name)
    with attack(shop, ATTACKS[name](shop, f"51.1.{number}.1")) as attacker_counts:
        successes = shop_honestly(shop, 60 + number, rounds)
    print(f"\n{name}: of {rounds} each, succeeded: {dict(successes)}; attacker: {attacker_counts}")
    assert successes["checkouts"] >= 0.99 * rounds
    assert successes["searches"] >= 0.99 * rounds
    assert name in WITHOUT_REQUESTS or attacker_counts[429] > 0


def test_stranger_who_holds_all_streams_of_an_order_does_not_limit_its_customer(shop):
    order = order_in_review(shop)
    path, token = f"/v1/orders/{order['id']}", order["customer_token"]
    stream = raw_request("GET", path + "/events", {"X-Forwarded-For": "51.2.0.1"})
    with contextlib.ExitStack() as streams:
        for _ in range(16):
            connection = streams.enter_context(socket.create_connection(("127.0.0.1", shop.port), timeout=10))
            connection.sendall(stream)
            assert connection.recv(12) == b"HTTP/1.1 200"
        refused = request(shop, "GET", path + "/events", client="52.2.0.1")
        assert (refused.status, refused.json["code"], refused.headers["Retry-After"]) == (429, "rate_limited", "5")
        polled = request(shop, "GET", path, headers={"Prefer": "wait=30"}, client="52.2.0.1")
        assert (polled.json["status"], polled.headers["Preference-Applied"]) == ("in_review", None)
        own = request(shop, "GET", path, headers={"Prefer": "wait=1"}, token=token, client="52.2.0.1")
        assert own.headers["Preference-Applied"] is not None
    wait_for(
        lambda: request(shop, "GET", path, headers={"Prefer": "wait=1"}).headers["Preference-Applied"], "a free slot"
    )


def test_large_import_without_token_is_rejected_before_its_body(shop):
    with socket.create_connection(("127.0.0.1", shop.port), timeout=5) as connection:
        connection.sendall(b"POST /admin/v1/catalogue/import HTTP/1.1\r\nHost: shop\r\nContent-Length: 1000000\r\n\r\n")
        assert connection.recv(12) == b"HTTP/1.1 413"

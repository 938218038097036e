"""No card number is stored, each service has only its own key, and keys can be replaced while the shop sells."""

import base64
import concurrent.futures
import fcntl
import hashlib
import hmac
import json
import os
import pathlib
import shutil
import threading
import types
import uuid

import pytest

from support.database import sql
from support.shop_client import checkout, checkout_body, finished_order, random_card, request
from support.waiting import wait_for


def encodings(number):
    """Returns the byte strings in which a card number could be stored."""
    text = number.encode()
    forms = [
        text,
        text.hex().encode(),
        number.encode("utf-16-le")[:-1],
        bytes.fromhex(number),
        int(number).to_bytes(7, "little"),
        int(number).to_bytes(7, "big"),
        " ".join(number[at : at + 4] for at in range(0, 16, 4)).encode(),
    ]
    # Base64 has three alignments, and the characters at both ends depend on the neighbouring bytes.
    return forms + [base64.b64encode(b"x" * shift + text)[4:-4] for shift in range(3)]


def files_containing(folder, needles):
    """Follows symbolic links, because the database folder may be one."""
    found = set()
    for directory, _, names in os.walk(folder, followlinks=True):
        for path in (pathlib.Path(directory, name) for name in names):
            try:
                contents = path.read_bytes() if path.is_file() else b""
            except FileNotFoundError:
                continue
            if any(needle in contents for needle in needles):
                found.add(path)
    return found


def derive_key(key, purpose):
    """HKDF-SHA256 with the salt of src/common/keys/platform_key.cc."""
    return hmac.digest(hmac.digest(b"bookstore platform key v1", key, "sha256"), purpose.encode() + b"\1", "sha256")


def forge_token(key, version, token):
    """Signs the customer id and expiry time of `token` with another key."""
    fields = ".".join([f"v{version}", *token.split(".")[1:3]])
    return f"{fields}.{hmac.new(derive_key(key, 'customer token'), fields.encode(), hashlib.sha256).hexdigest()}"


def accepts(platform, token):
    return request(platform, "GET", "/v1/customers/me/orders", token=token).status == 200


def states(listing):
    return {version["version"]: version["state"] for version in listing["versions"]}


def health(platform):
    return platform.run("status", "--json", check=False)


def test_payment_has_no_column_for_ciphertext(shop):
    def columns(condition):
        return sql(
            shop,
            "SELECT table_name || '.' || column_name FROM information_schema.columns "
            f"WHERE table_schema = 'payment' AND {condition} ORDER BY 1",
        ).split()

    assert columns("data_type = 'bytea'") == ["participant.clock", "vault.clock"]
    assert columns("table_name = 'vault' AND data_type NOT IN ('bytea', 'integer', 'timestamp with time zone')") == [
        "vault.brand",
        "vault.decline_code",
        "vault.last4",
        "vault.order_id",
        "vault.payment_method_id",
        "vault.provider",
        "vault.token",
    ]


def test_stored_fingerprint_does_not_identify_card_number(shop):
    first = random_card()
    second = next(card for card in iter(random_card, None) if card != first and card[-4:] == first[-4:])
    body = checkout_body(card=first)
    ids = [checkout(shop, {**body, "card": {**body["card"], "number": card}}).json["id"] for card in (first, second)]
    assert (
        sql(shop, f"SELECT count(*), count(DISTINCT fingerprint) FROM orders.orders WHERE order_id IN {tuple(ids)}")
        == "2|1"
    )


def test_only_orchestrator_and_fraud_detection_get_a_key(shop):
    keys = {}
    for service in shop.json("status")["services"]:
        for variable in pathlib.Path(f"/proc/{service['pid']}/environ").read_text().split("\0"):
            if variable.startswith("BOOKSTORE_KEY_FILE="):
                keys[service["name"]] = pathlib.Path(variable).name
    assert keys == {"orchestrator": "platform.key", "fraud": "fraud.key"}
    assert (shop.state / "fraud.key").read_text().strip() not in (shop.state / "platform.key").read_text()


@pytest.mark.long
@pytest.mark.parametrize("name, warning", [("platform.key", "platform_key"), ("fraud.key", "fraud_key")])
def test_damaged_key_file_is_reported_and_shop_keeps_selling(shop, name, warning):
    token = checkout(shop).json["customer_token"]
    file = shop.state / name
    intact = file.read_text()
    file.write_text(intact[:20])
    try:
        wait_for(lambda: warning in health(shop), "the warning")
        assert accepts(shop, token)
        assert finished_order(shop, checkout(shop))["status"] == "completed"
    finally:
        file.write_text(intact)
    wait_for(lambda: warning not in health(shop), "the end of the warning")


# This test stops the shop, so it must be the last one that uses it.
def test_canary_card_is_not_in_state_folder_or_write_ahead_log(shop):
    name = f"Canary {uuid.uuid4().hex[:8].translate(str.maketrans('0123456789', 'ghijklmnop'))}"
    paid, expired, mistyped = random_card(), random_card(), random_card()
    mistyped = mistyped[:-1] + str((int(mistyped[-1]) + 1) % 10)
    accepted = checkout(shop, checkout_body(card=paid, name=name))
    assert finished_order(shop, accepted)["status"] == "completed"
    assert checkout(shop, checkout_body(card=expired, expiry_year=2020)).status == 422
    assert checkout(shop, checkout_body(card=mistyped)).status == 422
    shop.run("down")  # writes all of PostgreSQL's buffers to disk

    with_name = files_containing(shop.state, [name.encode()])
    assert {"pg_wal", "base"} <= {part for path in with_name for part in path.parts}, (
        "the search must find a value that is stored"
    )
    assert not files_containing(shop.state, [form for card in (paid, expired, mistyped) for form in encodings(card)])


def test_keys_command_changes_key_file_of_stopped_shop(bookstore, tmp_path):
    file = tmp_path / "platform.key"
    file.write_text(os.urandom(32).hex() + "\n")
    file.chmod(0o400)

    def keys(*words, check=True):
        output = bookstore("keys", *words, "--key-file", file, "--json", check=check)
        return states(json.loads(output)) if output else None

    assert keys("retire", check=False) is None
    assert keys("rotate", "--delay", 3600) == {1: "signing", 2: "pending"}
    assert keys("retire", 1, check=False) is None
    with open(tmp_path / "keys.lock") as lock:
        assert os.fstat(lock.fileno()).st_mode & 0o777 == 0o600, "any user who can open the file can lock it"
        fcntl.flock(lock, fcntl.LOCK_EX)
        assert keys("rotate", check=False) is None, "another command holds the lock"
    assert keys("list") == {1: "signing", 2: "pending"}
    assert file.stat().st_mode & 0o777 == 0o400
    assert set(tmp_path.iterdir()) == {file, tmp_path / "keys.lock"}


@pytest.mark.long
def test_rotation_under_load_fails_no_request_and_retirement_invalidates_old_tokens(platform, tmp_path):
    platform.up("--orchestrators", 2)
    orchestrators = [types.SimpleNamespace(port=platform.port + offset) for offset in (0, 1)]
    key_file = platform.state / "platform.key"
    old_copy = shutil.copy(key_file, tmp_path)
    leaked = bytes.fromhex(key_file.read_text())

    def owners():
        return [(file.stat().st_uid, file.stat().st_mode) for file in (key_file, platform.state / "fraud.key")]

    owners_before, old_fraud_key = owners(), (platform.state / "fraud.key").read_text()
    books = sql(platform, "SELECT book_id FROM inventory.stock ORDER BY book_id LIMIT 200").split()
    purchases, stop = [], threading.Event()

    def shop_until_stopped(here, other):
        """Buys at one orchestrator, and uses the token and repeats the request at the other."""
        while not stop.wait(0.05):
            body, key = checkout_body(book=books[len(purchases) % len(books)]), str(uuid.uuid4())
            first = checkout(here, body, key)
            assert first.status == 202, first.text
            assert accepts(other, first.json["customer_token"])
            assert checkout(other, body, key).json["id"] == first.json["id"]
            purchases.append((body, key, first.json))

    def bought_with(version, shoppers):
        return (
            any(shopper.done() for shopper in shoppers)
            or sum(order["customer_token"].startswith(f"v{version}.") for _, _, order in list(purchases)) >= 10
        )

    with concurrent.futures.ThreadPoolExecutor() as pool:
        shoppers = [pool.submit(shop_until_stopped, *pair) for pair in (orchestrators, orchestrators[::-1])]
        try:
            wait_for(lambda: bought_with(1, shoppers), "purchases under version 1")
            assert states(platform.json("keys", "rotate", "--fraud", "--wait")) == {1: "verifying", 2: "signing"}
            wait_for(lambda: bought_with(2, shoppers), "purchases under version 2")
        finally:
            stop.set()
        for shopper in shoppers:
            shopper.result()
    assert owners() == owners_before and (platform.state / "fraud.key").read_text() != old_fraud_key
    old_token = purchases[0][2]["customer_token"]
    assert forge_token(leaked, 1, old_token) == old_token and accepts(platform, old_token)

    assert states(platform.json("keys", "retire", 1)) == {2: "signing"}
    wait_for(lambda: not any(accepts(each, old_token) for each in orchestrators), "the rejection of the old token")
    assert not accepts(platform, forge_token(leaked, 2, old_token))
    assert leaked.hex() not in key_file.read_text()
    for body, key, order in purchases:
        repeated = checkout(platform, body, key).json
        assert repeated["id"] == order["id"] and accepts(orchestrators[1], repeated["customer_token"])
    assert sql(platform, "SELECT count(*) FROM orders.orders") == str(len(purchases))
    assert (
        sql(platform, "SELECT action, target FROM operators.audit_entry WHERE action LIKE 'keys.%' ORDER BY at")
        == "keys.rotate|version 2 and the fraud key\nkeys.retire|version 1"
    )

    # A restore accepts the older copy of the key, and does not bring the retired version back.
    platform.run("backup", tmp_path / "backup", "--quick")
    platform.run("down")
    platform.run("restore", tmp_path / "backup", "--replace", "--take-over", "--yes", "--key", old_copy)
    assert states(platform.json("keys", "list")) == {2: "signing"}

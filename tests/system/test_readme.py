"""Runs the commands that the README, the guided tour and the operations runbook document."""

import json
import re
import shutil
import subprocess
import urllib.request

from support.documents import readme_order_command
from support.paths import ROOT
from support.platforms import read_endpoints
from support.waiting import wait_for

POLICY = ROOT / "data" / "failure_policy.json"


def place_readme_order(platform):
    """Runs the README's curl command against the platform and waits until the order completes."""
    response = subprocess.check_output(["bash", "-c", readme_order_command(platform.url)], cwd=ROOT, text=True)
    assert response.startswith("HTTP/1.1 202"), response
    location = re.search(r"^Location: (\S+)", response, re.MULTILINE)[1]
    request = urllib.request.Request(platform.url + location, headers={"Prefer": "wait=10"})
    order = json.load(urllib.request.urlopen(request))
    assert order["status"] == "completed"
    return order["id"]


def check_timeline(platform, order_id):
    """Checks that a paid order's timeline has its authorisation, the peer of each call and the meaning of each host."""
    wait_for(lambda: platform.json("orders", "timeline", order_id)["complete"], "the timeline")
    timeline = platform.json("orders", "timeline", order_id)
    texts = [event["event"] for event in timeline["events"]]
    steps = ["send Authorise (payment)", "authorised", "recv Authorise reply (payment)", "send Commit (inventory)"]
    assert sorted(steps, key=texts.index) == steps
    assert not [text for text in texts if re.fullmatch(r"send \w+|recv \w+ reply", text)]
    assert all(timeline["hosts"][event["host"]] for event in timeline["events"])


def check_metrics(platform):
    """Checks the metrics of every process with `promtool check metrics`."""
    endpoints = read_endpoints(platform)
    addresses = endpoints["orchestrator_metrics"] + [service["metrics"] for service in endpoints["services"].values()]
    urls = [f"http://{address}" for address in addresses]
    assert len(urls) == 9
    for url in urls:
        metrics = urllib.request.urlopen(f"{url}/metrics").read()
        subprocess.run([ROOT / "tools" / "promtool.sh", "check", "metrics"], input=metrics, check=True)


def test_documented_commands_succeed_and_metrics_pass_promtool(platform, bookstore):
    summary = platform.up()
    assert summary.count("migrated") == 1 and "unix:" not in summary and "WARNING" not in summary
    assert re.search(r"^shop +http.*\nconsole +http.*\nsign in .*admin\.token$", summary, re.MULTILINE)
    check_timeline(platform, place_readme_order(platform))
    status = platform.run("status")
    assert "unix:" in status and "warning" not in status and " 0 B" not in status
    assert not re.search(
        "no_client_address|does not take part|ERROR", (platform.state / "logs/platform.log").read_text()
    )
    platform.run("demo")
    platform.run("orders", "list", "needs_attention")
    platform.run("breakers")
    platform.run("breakers", "open", "payment/execution", "--reason", "test")
    platform.run("breakers", "release", "payment/execution")
    bookstore("check", "policy", POLICY)
    platform.run("bench", "checkout", "--rate", 20, "--seconds", 1, "--warm-up", 0)
    platform.run("audit")
    platform.run("status")
    check_metrics(platform)
    platform.run("down")


def test_policy_file_and_breaker_override_survive_a_restart(platform):
    policy = shutil.copy(POLICY, platform.state / "mine.json")
    platform.up("--failure-policy", policy)
    platform.run("breakers", "open", "verification/checkout", "--reason", "test")
    platform.run("down")

    assert "forced open verification/checkout" in platform.up()
    platform.run("breakers", "release", "verification/checkout")

    # The file is still watched: an invalid edit is reported, and orders continue.
    policy.write_text("{")
    wait_for(
        lambda: re.search(r"orchestrator is degraded: .*mine\.json", platform.run("status", check=False)),
        "status to report the invalid policy",
    )
    place_readme_order(platform)


def test_experiments_of_the_tour_show_what_it_describes(platform):
    start, *experiments, stop = re.findall(r"^```sh\n(.*)\n```", (ROOT / "docs/tour.md").read_text(), re.MULTILINE)
    assert start == "./bookstore up --detach --fault-injection --state var-tour --http 8090"
    assert stop == "./bookstore down --state var-tour"
    platform.up("--fault-injection")
    validation, clocks, breaker, election, replication, queue = (
        subprocess.check_output([*command.split(), "--state", platform.state], cwd=ROOT, text=True)
        for command in experiments
    )
    print(validation, clocks, breaker, election, replication, queue, sep="\n")

    assert (
        "422 billing_invalid" in validation
        and "Init failed CANCELLED (fraud)" in validation
        and "CheckCard" not in validation
    )

    clock = {event: json.loads(vector) for vector, event in re.findall(r"(\[.*\]) +\S+ +(.*)", clocks)}

    def before(first, second):
        return all(a <= b for a, b in zip(clock[first], clock[second]))

    assert not before("billing checked", "scored") and not before("scored", "billing checked")
    assert before("billing checked", "send Tokenise (payment)") and before("scored", "send Tokenise (payment)")
    assert before("send Tokenise (payment)", "send Seal reply")

    assert re.search(r"keywords only +breaker: open.*breaker: half_open.*breaker: closed\n$", breaker, re.DOTALL)

    (old_term, old_leader), (new_term, new_leader), _ = re.findall(r"term (\d+):.*(\d) leader", election)
    assert int(new_term) > int(old_term) and new_leader != old_leader and "order is completed" in election

    # The commit index and last index of each reachable member, between the changes of the faults.
    phases = re.split(r"(?:^-- .*\n)+", replication, flags=re.MULTILINE)
    initial, majority, caught_up, *_, minority, healed = (
        [(int(commit), int(last)) for commit, last in re.findall(r"commit (\d+), last (\d+)", phase)]
        for phase in phases
    )
    assert len(majority) == 2 and min(majority) > max(initial) and "order is completed" in phases[1]
    assert len(caught_up) == 3 and min(caught_up) >= max(majority)
    [(commit, last)] = minority
    assert commit < last and "order is submitting" in phases[-2]
    assert len(healed) == 3 and min(healed)[0] > commit and "order is completed" in phases[-1]

    # economy-1 is the oldest order, so a tenth dispatch may take it early. Rows of one transaction have equal times.
    completed = {name: at for at, name in re.findall(r"(\S+) completed (\S+)", queue)}
    times = [completed[name] for name in ("express-1", "express-2", "standard-1", "standard-2", "economy-2")]
    assert times == sorted(times) and times[0] < times[-1]
    platform.run("audit")

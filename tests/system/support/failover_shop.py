"""A shop whose processes can be impaired (tests/chaos/process_faults.cc), with second instances started by hand."""

import collections
import concurrent.futures
import contextlib
import json
import os
import pathlib
import signal
import subprocess
import time

from support.ports import free_ports
from support.recovery_shop import http
from support.slow_shop import EXECUTORS, SlowShop, process_tree
from support.waiting import observed, wait_for

SERVICES = ("verification", "fraud", "suggestions", "inventory", "payment")


class FailoverShop(SlowShop):
    """With TLS, so that the services use TCP as they do on several hosts."""

    def __init__(self, platform, seed, *options):
        super().__init__(platform, seed, "--tls", *options)
        self.addresses = {name: [self.endpoints["services"][name]["grpc"]] for name in SERVICES + EXECUTORS}

    def start_spare(self, service, cleanup):
        """Starts a second instance with the options of the first. `cleanup` is an ExitStack. Returns the process."""
        process = pathlib.Path(f"/proc/{self.pid(service)}")
        environment = dict(entry.split("=", 1) for entry in (process / "environ").read_text().split("\0")[:-1])
        del environment["LD_PRELOAD"]
        arguments = [(process / "exe").resolve(), *(process / "cmdline").read_text().split("\0")[1:-1]]
        listen, metrics = (f"127.0.0.1:{port}" for port in free_ports(2))
        arguments[arguments.index("--listen") + 1] = listen
        arguments[arguments.index("--metrics-listen") + 1] = metrics
        spare = cleanup.enter_context(subprocess.Popen(arguments, env=environment))
        cleanup.callback(spare.kill)
        wait_for(lambda: http(f"http://{metrics}/readyz").status == 200, f"the spare of {service}")
        self.addresses[service].append(listen)
        for caller in ("orchestrator", *EXECUTORS):
            addresses = ",".join(self.addresses[service])
            (self.platform.state / f"{caller}.environment").write_text(f"BOOKSTORE_{service.upper()}={addresses}")
            self.kill(caller)
        self.wait_until_healthy()
        return spare

    def issues(self):
        return observed("cluster why", json.loads(self.platform.run("cluster", "why", "--json", check=False))["issues"])

    def wait_until_healthy(self):
        wait_for(lambda: not self.issues(), "a healthy shop", seconds=90, interval_seconds=1)

    def probe(self, name, path):
        return http(f"http://{self.endpoints['services'][name]['metrics']}{path}").status

    def pids(self):
        return {name: self.pid(name) for name in ("postgres", "orchestrator", *SERVICES, *EXECUTORS)}

    @contextlib.contextmanager
    def fault(self, name, fault):
        """`fault` is "frozen", "stalled disk", "stuck LOOP" or "without DEPENDENCY"."""
        kind, _, subject = fault.partition(" ")
        with contextlib.ExitStack() as repairs:

            def write(process, suffix, *lines):
                path = self.platform.state / f"{process}.{suffix}"
                path.write_text("\n".join(lines))
                repairs.callback(path.unlink)

            def ports(*services):
                return [address.split(":")[1] for service in services for address in self.addresses[service]]

            if kind == "frozen":
                for pid in process_tree(self.pid(name)):
                    send_signal(pid, signal.SIGSTOP)
                    repairs.callback(send_signal, pid, signal.SIGCONT)
            elif kind == "stalled":
                write(name, "slow", "-1")
            elif kind == "stuck":
                write(name, "stuck", subject)
            elif subject == "postgres":
                write(name, "cut", "PGSQL")
            elif subject == "peers":
                for member in EXECUTORS:
                    write(member, "cut", *(ports(*EXECUTORS) if member == name else ports(name)))
            else:
                write(name, "cut", *ports(subject))
            yield

    def order_every_second(self, seconds, counted_from=0):
        """Returns the counts of the responses to the checkouts that were sent from the second `counted_from` on."""
        start = time.monotonic()
        with concurrent.futures.ThreadPoolExecutor(max_workers=20) as buyers:
            pending = []
            for second in range(seconds):
                time.sleep(max(0, start + second - time.monotonic()))
                pending.append(buyers.submit(self.buy))
        responses = [each.result() for each in pending]
        print(responses)
        self.accepted += responses.count("accepted")
        return collections.Counter(responses[counted_from:])


def send_signal(pid, number):
    with contextlib.suppress(ProcessLookupError):
        os.kill(pid, number)

"""A real S3 server on loopback: SeaweedFS from conda-forge, with TLS, an access key and the bucket `shop`."""

import os
import subprocess

from support.installation import install_conda
from support.paths import ROOT
from support.ports import free_ports
from support.recovery_shop import http
from support.waiting import wait_for

VERSION = "4.18"


def installed_program():
    prefix = ROOT / ".cache" / f"seaweedfs-{VERSION}"
    if not (prefix / "bin" / "weed").exists():
        install_conda(prefix, f"seaweedfs={VERSION}")
    return prefix / "bin" / "weed"


class S3Server:
    def __init__(self, folder):
        program, self.secret, self.key_file = installed_program(), os.urandom(20).hex(), folder / "s3.key"
        self.key_file.touch(0o600)
        self.key_file.write_text(f"shop\n{self.secret}\n")
        subprocess.run(
            [
                "openssl",
                "req",
                "-x509",
                "-newkey",
                "rsa:2048",
                "-nodes",
                "-keyout",
                "key.pem",
                "-out",
                "ca.pem",
                "-subj",
                "/CN=localhost",
            ],
            cwd=folder,
            check=True,
            capture_output=True,
        )
        names = [f"{part}.port{kind}" for part in ("master", "volume", "filer", "s3") for kind in ("", ".grpc")]
        self._ports = dict(zip(names, free_ports(len(names))))
        self.options = [
            "--backup-s3-endpoint",
            f"https://localhost:{self._ports['s3.port']}",
            "--backup-s3-key-file",
            self.key_file,
            "--backup-s3-ca-file",
            folder / "ca.pem",
        ]
        with open(folder / "server.log", "w") as log:
            self.process = subprocess.Popen(
                [
                    program,
                    "server",
                    "-dir=.",
                    "-ip=127.0.0.1",
                    "-ip.bind=127.0.0.1",
                    "-master.telemetry=false",
                    "-master.volumeSizeLimitMB=64",
                    "-volume.max=100",
                    "-s3",
                    "-s3.port.iceberg=0",
                    "-s3.key.file=key.pem",
                    "-s3.cert.file=ca.pem",
                    *(f"-{name}={port}" for name, port in self._ports.items()),
                ],
                cwd=folder,
                env={"AWS_ACCESS_KEY_ID": "shop", "AWS_SECRET_ACCESS_KEY": self.secret},
                stdout=log,
                stderr=log,
            )

    def wait_until_ready(self):
        url = f"http://127.0.0.1:{self._ports['filer.port']}/buckets/shop/probe"
        wait_for(lambda: http(url, ["probe"], method="PUT").status == 201, "the bucket", 120)
        wait_for(lambda: http(f"http://127.0.0.1:{self._ports['s3.port']}").status, "the S3 port", 120)

    def stop(self):
        self.process.kill()
        self.process.wait()

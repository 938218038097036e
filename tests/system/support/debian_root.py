"""Creates minimal Debian root file systems."""

import platform
import subprocess


def host_release():
    return platform.freedesktop_os_release()["VERSION_CODENAME"]


def _lines(*command):
    return subprocess.check_output(command, text=True).splitlines()


def bootstrap(release, target, *options):
    """Runs mmdebstrap with the host's apt sources, apt options and CAs. `target` is a folder or a .tar file."""
    targets = _lines(
        "apt-get",
        "indextargets",
        "--format",
        "$(ORIGIN) deb $(REPO_URI) $(RELEASE) main",
        "Created-By: Packages",
        "Component: main",
    )
    sources = sorted(
        {
            line.removeprefix("Debian ").replace(f" {host_release()}", f" {release}")
            for line in targets
            if line.startswith("Debian deb ")
        }
    )
    apt_options = [
        f"--aptopt={line}"
        for line in _lines("apt-config", "dump", "--no-empty", "Acquire")
        if line.startswith(("Acquire::http", "Acquire::Check"))
    ]
    subprocess.run(
        [
            "mmdebstrap",
            "--quiet",
            "--variant=minbase",
            "--dpkgopt=force-unsafe-io",
            *apt_options,
            *options,
            '--customize-hook=mkdir -p "$1/etc/ssl/certs"',
            "--customize-hook=copy-in /etc/ssl/certs/ca-certificates.crt /etc/ssl/certs",
            "--customize-hook=copy-in /usr/local/share/ca-certificates /usr/local/share",
            release,
            target,
            *sources,
        ],
        check=True,
    )

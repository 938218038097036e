"""Runs the steps of the release workflow with the release build, a registry on loopback and a stub of GitHub's `gh`."""

import json
import re
import subprocess

import pytest

from support import images
from support.images import VERSION
from support.paths import ROOT
from support.waiting import wait_for

RELEASE, PINNED = ROOT / "tools/release.sh", ROOT / "tools/pinned.sh"


def run(*command, **options):
    return subprocess.check_output(command, text=True, env=images.environment(), **options)


@pytest.fixture
def registry(tmp_path, monkeypatch):
    """HOST/OWNER in an empty registry. Its package is only unpacked, because an installation would start a server."""
    run("bash", "-ec", "apt-get download -qq docker-registry; dpkg-deb --extract ./*.deb .", cwd=tmp_path)
    settings, log = tmp_path / "registry.yml", tmp_path / "registry.log"
    settings.write_text(
        json.dumps(
            {
                "version": "0.1",
                "http": {"addr": "127.0.0.1:0"},
                "storage": {"filesystem": {"rootdirectory": str(tmp_path / "storage")}},
            }
        )
    )
    with (
        open(log, "w") as output,
        subprocess.Popen(
            [tmp_path / "usr/bin/docker-registry", "serve", settings], stdout=output, stderr=output
        ) as server,
    ):
        try:
            host = wait_for(lambda: re.search(r"listening on ([\d.:]+)", log.read_text()), "the registry")[1]
            (tmp_path / "registries.conf").write_text(f'[[registry]]\nlocation = "{host}"\ninsecure = true\n')
            monkeypatch.setenv("CONTAINERS_REGISTRIES_CONF", str(tmp_path / "registries.conf"))
            yield f"{host}/owner"
        finally:
            server.kill()


@pytest.fixture
def gh_call(tmp_path, monkeypatch):
    """The file that receives the arguments and the input of `gh`."""
    (tmp_path / "gh").write_text('#!/bin/sh\n{ echo "$@"; cat; } >"$0.call"\n')
    (tmp_path / "gh").chmod(0o755)
    monkeypatch.setenv("PATH", str(tmp_path), prepend=":")
    monkeypatch.setenv("GITHUB_REPOSITORY", "owner/bookstore")
    return tmp_path / "gh.call"


@pytest.fixture(autouse=True)
def changelog(tmp_path, monkeypatch):
    """A copy of the changelog in which the version is released."""
    file = tmp_path / "CHANGELOG.md"
    file.write_text((ROOT / "CHANGELOG.md").read_text().replace(" - Unreleased", " - 2000-01-01"))
    monkeypatch.setenv("RELEASE_CHANGELOG", str(file))
    return file


def test_only_the_tag_of_the_version_is_accepted():
    run(RELEASE, "check", f"v{VERSION}")
    refused = subprocess.run([RELEASE, "check", "v0.0.1"], capture_output=True, text=True)
    assert refused.returncode == 1 and "the tag is 'v0.0.1'" in refused.stderr


@pytest.mark.parametrize(
    "step",
    [
        ["check", f"v{VERSION}"],
        ["images", "assets", "127.0.0.1:1/owner"],
        ["chart", "assets", "127.0.0.1:1/owner"],
        ["publish", "assets"],
    ],
)
def test_unreleased_version_passes_lint_but_is_not_published(step, changelog, tmp_path):
    changelog.write_text(f"## {VERSION} - Unreleased\n\nA change.\n")
    run(RELEASE, "check")
    refused = subprocess.run([RELEASE, *step], capture_output=True, text=True, cwd=tmp_path)
    assert refused.returncode == 1 and "as unreleased" in refused.stderr


def test_section_without_a_date_or_mark_fails_lint(changelog):
    changelog.write_text(f"## {VERSION}\n\nA change.\n")
    assert subprocess.run([RELEASE, "check"]).returncode == 1


@pytest.mark.skipif(bool(images.unavailable_reason()), reason=str(images.unavailable_reason()))
def test_release_has_packages_images_chart_and_checksums(registry, gh_call, tmp_path, monkeypatch):
    assets = tmp_path / "assets"
    monkeypatch.setenv("DPKG_DEB_COMPRESSOR_TYPE", "none")
    run(RELEASE, "packages", assets, "--preset=release")
    with images.compile_stage() as stage:
        run(RELEASE, "images", assets, registry, *images.local_options(), f"--build-context=compile={stage}")
    run(RELEASE, "chart", assets, registry, "--plain-http")
    run(RELEASE, "publish", assets)

    checked = re.findall(r"(.+): OK", run("sha256sum", "--check", "SHA256SUMS", cwd=assets))
    assert len(checked) == 5 and "~" not in "".join(checked)
    arguments, notes = gh_call.read_text().split("\n", 1)
    assert set(re.findall(rf"{assets}/(\S+)", arguments)) == {*checked, "SHA256SUMS"}
    assert notes.strip() and "](docs/" not in notes
    assert run("dpkg-deb", "--field", *assets.glob("bookstore_*.deb"), "Version").strip() == VERSION

    digests = dict(line.split("@") for line in (assets / "images.txt").read_text().split())
    objects = run(
        PINNED,
        "helm",
        "template",
        f"oci://{registry}/charts/bookstore",
        "--version",
        VERSION,
        "--plain-http",
        f"--set=postgres.enabled=true,postgres.image.tag={VERSION}",
    )
    assert set(re.findall(r'image: "?([^"\s]+)', objects)) == digests.keys()
    for image, digest in digests.items():
        run("podman", "untag", image, image)
        run("podman", "pull", "--quiet", f"{image}@{digest}")
    image = f"{registry}/bookstore:{VERSION}"
    assert VERSION in run("podman", "run", "--rm", "--network=none", image, "bookstore", "--version").split()

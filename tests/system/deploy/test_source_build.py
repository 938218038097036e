"""Builds the unmodified Containerfile from source, and checks the image and its debug symbols."""

import re
import subprocess

import pytest

from support import images

pytest.register_assert_rewrite("image_checks")
from image_checks import *  # noqa: E402,F403
from image_checks import CONFINED, PROGRAMS, export, inspect  # noqa: E402

pytestmark = pytest.mark.skipif(bool(images.unavailable_reason()), reason=str(images.unavailable_reason()))

REVISION = "source-build"


def build(tag, *options):
    images.build(
        tag, f"--build-arg=REVISION={REVISION}", "--build-arg=HF_ENDPOINT", "--build-arg=NPM_CONFIG_REGISTRY", *options
    )
    return tag


@pytest.fixture(scope="module")
def image():
    return build("localhost/bookstore:source")


def read_elf(archive, name, folder):
    """Returns the section headers and notes of a file in the archive."""
    (folder / "elf").write_bytes(archive.extractfile(name).read())
    return subprocess.run(
        ["readelf", "--wide", "--sections", "--notes", folder / "elf"], capture_output=True, text=True
    ).stdout


def test_programs_and_label_report_the_revision(image):
    assert REVISION in images.podman("run", "--rm", *CONFINED, image, "payment", "--version").stdout
    assert inspect(image)["Config"]["Labels"]["org.opencontainers.image.revision"] == REVISION


def test_programs_are_stripped_and_have_separate_debug_symbols(files, tmp_path):
    with export(
        build("localhost/bookstore:debug-symbols", "--target=debug-symbols"), tmp_path / "debug.tar"
    ) as symbols:
        for program in PROGRAMS:
            elf = read_elf(files, program, tmp_path)
            assert ".debug_info" not in elf and ".symtab" not in elf, program
            build_id = re.search(r"Build ID: (\w+)", elf)[1]
            assert ".debug_info" in read_elf(
                symbols, f"usr/lib/debug/.build-id/{build_id[:2]}/{build_id[2:]}.debug", tmp_path
            )
    (tmp_path / "debug.tar").unlink()

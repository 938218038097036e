"""Checks the images that images.py builds from the release build."""

import subprocess
import time

import pytest

from support import images
from support.images import podman

pytest.register_assert_rewrite("image_checks")
from image_checks import *  # noqa: E402,F403
from image_checks import CONFINED  # noqa: E402

pytestmark = pytest.mark.skipif(bool(images.unavailable_reason()), reason=str(images.unavailable_reason()))


@pytest.fixture(scope="module")
def built():
    return images.build_images()


@pytest.fixture(scope="module")
def image(built):
    return built.bookstore


@pytest.fixture
def postgres_options():
    """Options of `podman run` for the PostgreSQL image, with a new data volume."""
    volume = podman("volume", "create").stdout.strip()
    yield [*CONFINED, "--tmpfs=/tmp", f"--volume={volume}:/var/lib/postgresql"]
    podman("volume", "rm", "--force", volume)


def start_postgres(*arguments):
    container = podman("run", "--detach", *arguments).stdout.strip()
    deadline = time.monotonic() + 300
    while podman("exec", container, "pg_isready", "-h", "127.0.0.1", check=False).returncode != 0:
        running = podman("inspect", "--format={{.State.Running}}", container).stdout.strip() == "true"
        assert running and time.monotonic() < deadline, podman("logs", container).stdout
    return container


def test_postgres_without_a_password_fails_with_the_reason(built, postgres_options):
    result = podman("run", "--rm", *postgres_options, built.postgres, check=False, stderr=subprocess.PIPE)
    assert result.returncode == 1
    assert "cannot read /run/secrets/bookstore/owner.password" in result.stderr


def test_postgres_keeps_its_data_after_a_kill_and_a_change_of_mode(built, postgres_options, tmp_path):
    password = "it's $ecret"
    (tmp_path / "owner.password").write_text(password + "\n")
    options = [*postgres_options, f"--volume={tmp_path}/owner.password:/run/secrets/bookstore/owner.password:ro"]

    def query(container, statement):
        return podman(
            "exec",
            f"--env=PGPASSWORD={password}",
            container,
            "psql",
            "--host=127.0.0.1",
            "--username=bookstore",
            "-At",
            "--command",
            statement,
        ).stdout.strip()

    first = start_postgres(*options, built.postgres)
    assert query(first, "SELECT rolsuper, rolcreaterole FROM pg_roles WHERE rolname = user") == "f|t"
    query(first, "CREATE TABLE kept AS SELECT '[1,2]'::vector AS value")
    podman("exec", first, "chmod", "-R", "g+rwX", "/var/lib/postgresql/data")  # as Kubernetes does for fsGroup
    podman("rm", "--force", "--time=0", first)

    second = start_postgres(*options, built.postgres, "-c", "work_mem=7MB")
    assert query(second, "SELECT value, current_setting('work_mem') FROM kept") == "[1,2]|7MB"

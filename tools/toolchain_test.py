"""Tests the choice of the toolchain and pinned downloads. The suite `toolchain` runs real installations."""

import hashlib
import http.server
import os
import pathlib
import shutil
import subprocess
import tempfile
import threading
import unittest

ROOT = pathlib.Path(__file__).resolve().parents[1]
CONTENT = bytes(range(256)) * 64


class ScriptTest(unittest.TestCase):
    def setUp(self):
        self.root = pathlib.Path(self.enterContext(tempfile.TemporaryDirectory()))
        shutil.copytree(ROOT / "tools", self.root / "tools")
        shutil.copy(ROOT / "bookstore", self.root)

    def shell(self, script, status=0):
        environment = {"PATH": os.environ["PATH"], "ROOT": self.root, "BOOKSTORE_TOOLCHAIN_DIR": self.root / "conda"}
        result = subprocess.run(
            ["bash", "-euo", "pipefail", "-c", script],
            cwd=self.root,
            env=environment,
            text=True,
            stdout=subprocess.PIPE,
            stderr=subprocess.STDOUT,
        )
        self.assertEqual(result.returncode, status, result.stdout)
        return result.stdout.strip()


class BenchmarkTest(ScriptTest):
    def test_benchmark_builds_the_service_that_it_starts(self):
        self.shell("""echo 'ensure_toolchain() { :; }' >>tools/toolchain.sh
            echo 'ensure_pgvector() { :; }' >>tools/pgvector.sh
            echo 'build() { echo "$@"; exit; }' >>tools/build.sh""")
        for subject, service in [
            ("verification", "transaction_verification"),
            ("fraud", "fraud_detection"),
            ("cluster", "order_executor"),
        ]:
            self.assertIn(f"{service}_main", self.shell(f"./bookstore bench {subject}"))


class ChoiceTest(ScriptTest):
    def choose(self, debian, root, option=""):
        return self.shell(f"""source tools/toolchain.sh
            is_supported_debian() {{ (({debian:d})); }}; can_install_packages() {{ (({root:d})); }}
            apt-get() {{ :; }}; check_conda_host() {{ :; }}; locate_conda_environment() {{ :; }}
            INSTALL=yes TOOLCHAIN={option}; choose_toolchain; echo "$TOOLCHAIN" """)

    def test_only_debian_with_root_uses_system_packages(self):
        for debian in (False, True):
            for root in (False, True):
                self.assertEqual(self.choose(debian, root), "debian" if debian and root else "conda")

    def test_clone_keeps_its_toolchain_unless_the_option_names_another(self):
        (self.root / "build").mkdir()
        (self.root / "build/toolchain").write_text("/some/environment\n")
        self.assertEqual(self.choose(True, True), "conda")
        self.assertEqual(self.choose(True, True, "debian"), "debian")

    def test_unknown_toolchain_is_a_usage_error(self):
        self.assertIn("must be debian or conda", self.shell("./bookstore up --toolchain nix", 64))

    def test_unsupported_systems_are_pointed_to_compose(self):
        for system, processor, library, reason in [
            ("Darwin", "arm64", "", "needs Linux"),
            ("MINGW64_NT-10.0", "x86_64", "", "WSL"),
            ("Linux", "riscv64", "glibc 2.40", "riscv64"),
            ("Linux", "x86_64", "glibc 2.17", "glibc 2.28"),
        ]:
            output = self.shell(
                f"""uname() {{ [[ $1 == -s ]] && echo {system} || echo {processor}; }}
                getconf() {{ echo {library}; }}; export -f uname getconf; ./bookstore up --toolchain conda""",
                1,
            )
            self.assertIn(reason, output)
            self.assertIn("docker compose", output)
        self.assertFalse((self.root / "conda").exists())


class InstallationTest(ScriptTest):
    def test_folder_that_others_can_write_to_is_refused(self):
        self.assertIn(
            "another user", self.shell("mkdir -m 1777 conda; ./bookstore up --toolchain conda --no-install", 1)
        )

    @unittest.skipIf(os.geteuid() != 0, "changing an owner needs root")
    def test_recorded_environment_of_another_user_is_refused(self):
        self.assertIn(
            "another user",
            self.shell(
                """install -D /bin/true build/release/bin/bookstore
            install -d -o 5555 conda/planted; echo "$PWD/conda/planted" >build/toolchain; ./bookstore status""",
                1,
            ),
        )

    def test_flags_of_a_failed_configuration_are_forgotten(self):
        shutil.copy(ROOT / "CMakePresets.json", self.root)
        (self.root / "CMakeLists.txt").write_text("cmake_minimum_required(VERSION 3.25)\nproject(example CXX)\n")
        configure = "source tools/log.sh; source tools/build.sh; configure release"
        self.assertIn("configuring failed", self.shell(f"export CXXFLAGS=-bad; {configure}", 1))
        self.shell(configure)


class FileHandler(http.server.BaseHTTPRequestHandler):
    def do_GET(self):
        start = int(self.headers.get("Range", "bytes=0-")[6:-1]) if self.server.supports_ranges else 0
        self.server.starts.append(start)
        self.send_response(206 if start else 200)
        if start:
            self.send_header("Content-Range", f"bytes {start}-{len(CONTENT) - 1}/{len(CONTENT)}")
        self.send_header("Content-Length", len(CONTENT) - start)
        self.end_headers()
        self.wfile.write(self.server.content[start:])

    def log_message(self, *_):
        pass


class DownloadTest(ScriptTest):
    def setUp(self):
        super().setUp()
        self.server = self.enterContext(http.server.HTTPServer(("127.0.0.1", 0), FileHandler))
        self.server.content, self.server.supports_ranges, self.server.starts = CONTENT, True, []
        threading.Thread(target=self.server.serve_forever, args=(0.01,)).start()
        self.addCleanup(self.server.shutdown)
        self.source, self.file = f"http://me:secret@127.0.0.1:{self.server.server_port}/file", self.root / "file"

    def download(self, status):
        return self.shell(
            "source tools/log.sh; source tools/download.sh; "
            f"download {self.source} {hashlib.sha256(CONTENT).hexdigest()} {self.file} advice",
            status,
        )

    def succeeds(self):
        self.download(0)
        self.assertEqual(self.file.read_bytes(), CONTENT)

    def fails(self, reason):
        output = self.download(1)
        self.assertRegex(output, f"^bookstore: .*{reason}.*advice$")
        self.assertNotIn("secret", output)
        self.assertFalse(self.file.exists())

    def test_broken_transfer_is_resumed_and_complete_file_is_not_fetched(self):
        self.server.content = CONTENT[:1000]
        self.fails("cannot fetch")
        self.server.content = CONTENT
        self.succeeds()
        self.succeeds()
        self.assertEqual(self.server.starts, [0, 1000])

    def test_unusable_remainder_is_replaced(self):
        for self.server.supports_ranges in (False, True):
            (self.root / "file.part").write_bytes(b"damaged")
            self.succeeds()
            self.file.unlink()

    def test_wrong_content_is_rejected(self):
        self.server.content = CONTENT[::-1]
        self.fails("does not match")
        self.server.content = CONTENT
        self.succeeds()

    def test_local_file_is_verified(self):
        self.source = self.root / "local"
        self.fails("No such file")
        self.source.write_bytes(b"other")
        self.fails("does not match")
        self.source.write_bytes(CONTENT)
        self.succeeds()


if __name__ == "__main__":
    unittest.main()

"""Tests that make_rpc_methods.py fails closed. Usage: make_rpc_methods_test.py PROTOC"""

import pathlib
import subprocess
import sys
import tempfile
import unittest

TOOLS = pathlib.Path(__file__).resolve().parent
PROTOC = sys.argv.pop(1)
COMPLETE = "callers: [EXECUTOR, OPERATOR], traffic_class: BROWSE"


def generate(method):
    """Returns the finished generator and its header, or None if it wrote none, for a service with one method."""
    with tempfile.TemporaryDirectory() as folder:
        pathlib.Path(folder, "echo.proto").write_text(f"""
            syntax = "proto3";
            package bookstore.echo.v1;
            import "bookstore/rpc/v1/policy.proto";
            message Text {{}}
            service Echo {{ {method} }}""")
        header = pathlib.Path(folder, "echo.rpc.h")
        result = subprocess.run(
            [
                sys.executable,
                TOOLS / "make_rpc_methods.py",
                PROTOC,
                f"{folder}:{TOOLS.parent / 'proto'}",
                "echo.proto",
                header,
            ],
            capture_output=True,
            text=True,
            check=False,
        )
        return result, header.read_text() if header.exists() else None


def with_policy(policy, signature="(Text) returns (Text)"):
    return f"rpc Send{signature} {{ option (rpc.v1.policy) = {{ {policy} }}; }}"


class MakeRpcMethods(unittest.TestCase):
    def expect_failure(self, method, message):
        result, header = generate(method)
        self.assertNotEqual(result.returncode, 0)
        self.assertRegex(result.stderr, f"bookstore.echo.v1.Echo.Send: .*{message}")
        self.assertIsNone(header)

    def test_complete_policy_becomes_part_of_the_constant(self):
        result, header = generate(with_policy(COMPLETE))
        self.assertEqual(result.returncode, 0, result.stderr)
        self.assertIn('{"executor", "operator"}', header)
        self.assertIn("TrafficClass::kBrowse", header)

    def test_method_without_policy_fails(self):
        self.expect_failure("rpc Send(Text) returns (Text);", "no policy")
        self.expect_failure("rpc Send(Text) returns (Text) { option deprecated = true; }", "no policy")

    def test_policy_without_valid_callers_fails(self):
        for callers in ("", "CALLER_UNSPECIFIED", "OPERATOR, 99"):
            self.expect_failure(with_policy(f"callers: [{callers}], traffic_class: BROWSE"), "callers")

    def test_policy_without_traffic_class_fails(self):
        self.expect_failure(with_policy("callers: [OPERATOR]"), "traffic_class")

    def test_streaming_method_fails(self):
        self.expect_failure(with_policy(COMPLETE, "(stream Text) returns (Text)"), "streaming")
        self.expect_failure(with_policy(COMPLETE, "(Text) returns (stream Text)"), "streaming")


if __name__ == "__main__":
    unittest.main()

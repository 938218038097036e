"""The API server's key and the one token that every component and client of the test cluster uses."""

import json
import secrets
import subprocess

API_ADDRESS, API_PORT = "10.10.0.1", 6443


def create(state):
    subprocess.run(
        [
            "openssl",
            "req",
            "-x509",
            "-noenc",
            "-newkey",
            "rsa:2048",
            "-subj",
            "/CN=test-cluster",
            "-addext",
            f"subjectAltName=IP:{API_ADDRESS},IP:10.96.0.1",
            "-keyout",
            state / "api.key",
            "-out",
            state / "api.crt",
        ],
        check=True,
        capture_output=True,
    )
    token = secrets.token_hex()
    (state / "users.csv").write_text(f"{token},test,test,system:masters\n")
    server = {"server": f"https://{API_ADDRESS}:{API_PORT}", "certificate-authority": "api.crt"}
    (state / "kubeconfig").touch(0o600)
    (state / "kubeconfig").write_text(
        json.dumps(
            {
                "apiVersion": "v1",
                "kind": "Config",
                "current-context": "test",
                "contexts": [{"name": "test", "context": {"cluster": "test", "user": "test"}}],
                "clusters": [{"name": "test", "cluster": server}],
                "users": [{"name": "test", "user": {"token": token}}],
            }
        )
    )


def token(state):
    return (state / "users.csv").read_text().split(",")[0]

"""The image of the process that holds a pod's namespaces. Debian's static catatonit serves as that process."""

import hashlib
import io
import json
import pathlib
import platform
import shutil
import tarfile

NAME = "localhost/pause:test"  # Also in boot/containerd.toml.


def tar_of(files):
    buffer = io.BytesIO()
    with tarfile.open(fileobj=buffer, mode="w") as archive:
        for name, content in files.items():
            member = tarfile.TarInfo(name)
            member.size, member.mode = len(content), 0o755
            archive.addfile(member, io.BytesIO(content))
    return buffer.getvalue()


def archive():
    """Returns the image in the format of `docker save`."""
    layer = tar_of({"catatonit": pathlib.Path(shutil.which("catatonit")).read_bytes()})
    configuration = {
        "architecture": {"x86_64": "amd64", "aarch64": "arm64"}[platform.machine()],
        "os": "linux",
        "config": {"Entrypoint": ["/catatonit", "-P"]},
        "rootfs": {"type": "layers", "diff_ids": [f"sha256:{hashlib.sha256(layer).hexdigest()}"]},
    }
    manifest = [{"RepoTags": [NAME], "Config": "configuration", "Layers": ["layer"]}]
    return tar_of(
        {
            "layer": layer,
            "configuration": json.dumps(configuration).encode(),
            "manifest.json": json.dumps(manifest).encode(),
        }
    )

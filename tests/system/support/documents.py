"""Reads examples from the documentation."""

import re

from support.paths import ROOT


def code_blocks(text, language):
    return re.findall(rf"^```{language}\n(.*?)^```", text, re.DOTALL | re.MULTILINE)


def readme_order_command(url):
    blocks = code_blocks((ROOT / "README.md").read_text(), "sh")
    (command,) = [block for block in blocks if "v1/checkout" in block]
    return command.replace("http://localhost:8080", url)

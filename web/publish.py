#!/usr/bin/env python3
"""Finishes a web build: publish.py FOLDER, where esbuild has written assets/NAME.HASH.EXT.

Writes the HTML pages, replacing placeholders such as "{shop.js}" with the hashed file names, and
routes.json, which maps each path to a file. The server takes its static routes only from that file,
and replaces placeholders in double braces, such as the sub-path "{{base}}", for each request.
"""
import json
import pathlib
import re
import sys

import brotli

WEB = pathlib.Path(__file__).resolve().parent
TYPES = {
    ".css": "text/css; charset=utf-8", ".html": "text/html; charset=utf-8",
    ".js": "text/javascript; charset=utf-8", ".svg": "image/svg+xml", ".woff2": "font/woff2",
}
CACHE_IMMUTABLE = "public, max-age=31536000, immutable"  # File names contain a content hash.
CACHE_REVALIDATE = "no-cache"
BASE = "{{base}}"
ASSETS = BASE + "/assets/"
SERVER_MESSAGES = ("static.", "binding.", "condition.", "legal.", "role.")  # Prefixes of the keys that the server uses.


def route(path, file, cache_control):
    content_type = TYPES[pathlib.Path(file).suffix]
    return {"path": path, "file": file, "content_type": content_type, "cache_control": cache_control}


def with_preloads(html, out):
    """Adds modulepreload links, so that a script's imports load in parallel with it."""
    def line(match):
        script = (out / "assets" / match[2]).read_text(encoding="utf-8")
        parts = re.findall(r'(?:from|import)"\./([\w.]+\.js)"', script)
        return "".join(f'{match[1]}<link rel="modulepreload" href="{ASSETS}{part}">\n' for part in parts) + match[0]
    return re.sub(r'^( *)<script type="module" src="[^"]*/([^"/]+)">', line, html, flags=re.M)


def with_api_preload(page, url, out):
    """Writes a copy of `page` that preloads its first API request, and returns the copy's name."""
    html = (out / page).read_text(encoding="utf-8")
    link = f'  <link rel="preload" href="{BASE}{url.replace("&", "&amp;")}" as="fetch" crossorigin>\n</head>'
    copy = page.replace(".html", "-preload.html")
    (out / copy).write_text(html.replace("</head>", link), encoding="utf-8")
    return copy


def server_messages():
    """Returns the texts of the pages that the server renders, by language and key."""
    return {file.stem: {key: text for key, text in json.loads(file.read_text(encoding="utf-8")).items()
                        if key.startswith(SERVER_MESSAGES)}
            for file in sorted((WEB / "shop" / "messages").glob("*.json"))}


def main(folder):
    out = pathlib.Path(folder)
    source = json.loads((WEB / "routes.json").read_text())
    files = sorted(file.name for file in (out / "assets").iterdir())
    assets = {re.sub(r"\.[A-Z0-9]{8}(?=\.\w+$)", "", name): ASSETS + name for name in files}
    for script in (out / "assets").glob("*.js"):
        script.with_name(script.name + ".br").write_bytes(brotli.compress(script.read_bytes()))
    for page in set(source["pages"].values()):
        html = (WEB / page).read_text(encoding="utf-8")
        (out / page).parent.mkdir(parents=True, exist_ok=True)
        # Drop the lines that refer to a font that was not generated.
        html = re.sub(r"^.*\{([\w-]+\.woff2)\}.*\n", lambda m: m[0] if m[1] in assets else "", html, flags=re.M)
        html = re.sub(r"\{([\w-]+\.\w+)\}", lambda m: assets[m[1]], html)
        (out / page).write_text(with_preloads(html, out), encoding="utf-8")
    for path, url in source["api_preloads"].items():
        source["pages"][path] = with_api_preload(source["pages"][path], url, out)
    routes = [route(path, page, CACHE_REVALIDATE) for path, page in source["pages"].items()]
    routes += [route(f"/assets/{name}", f"assets/{name}", CACHE_IMMUTABLE) for name in files]
    listing = {"headers": source["headers"], "messages": server_messages(), "routes": routes}
    (out / "routes.json").write_text(json.dumps(listing, indent=1) + "\n")


if __name__ == "__main__":
    main(sys.argv[1])

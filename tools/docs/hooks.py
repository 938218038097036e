"""MkDocs hooks that let the same Markdown files work in the repository and on the site."""

import logging
import os
import pathlib
import re
import textwrap

from mkdocs.structure.files import File

ROOT = pathlib.Path(__file__).resolve().parents[2]
DOCS = ROOT / "docs"
# The site's files that are outside docs/. Without its own Mermaid, the theme would load one from a CDN.
OUTSIDE = {
    "index.md": ROOT / "README.md",
    "changelog.md": ROOT / "CHANGELOG.md",
    "contributing.md": ROOT / "CONTRIBUTING.md",
    "third-party.md": ROOT / "THIRD_PARTY.md",
    "threat-model.md": ROOT / "SECURITY.md",
    "assets/mermaid.js": ROOT / ".cache/docs/node_modules/@mermaid-js/tiny/dist/mermaid.tiny.js",
}
MOVED = {source: DOCS / name for name, source in OUTSIDE.items()}
# Code is matched first, because a C++ lambda looks like a link.
CODE_OR_LINK = re.compile(
    r"```.*?```|`[^`]*`|\[(?P<text>[^\[\]]+)\]\((?P<path>[^:#)\s]+)(?P<anchor>#[^)]*)?\)", re.DOTALL
)
CODE_OR_LIST_ITEM = re.compile(
    r"^```(?s:.*?)^```|^(?P<first>(?P<marker>-|\d\.) .*\n)(?P<rest>(?: +.*\n|\n)*)", re.MULTILINE
)


def indent_list_item(item):
    """Python-Markdown needs four spaces before an item's content, where CommonMark needs the marker's width."""
    return item["first"] + textwrap.indent(item["rest"], " " * (3 - len(item["marker"]))) if item["marker"] else item[0]


def on_files(files, config):
    for name, source in OUTSIDE.items():
        files.append(File.generated(config, name, abs_src_path=str(source)))


def on_page_markdown(markdown, page, config, **_):
    """Adapts relative links. One to a source file leads to `repo_url` or, without that, becomes the file's path."""
    source = pathlib.Path(page.file.abs_src_path).resolve()
    if source.parent.name == "adr":  # The guides should come first in search results.
        page.meta["search"] = {"boost": 0.2}

    def adapt(link):
        if not link["path"]:  # Only GitHub needs a pipe escaped in a table's code.
            return link[0] if link[0].startswith("```") else link[0].replace("\\|", "|")
        target, anchor = (source.parent / link["path"]).resolve(), link["anchor"] or ""
        target = MOVED.get(target, target)
        if target.is_relative_to(DOCS):
            return f"[{link['text']}]({os.path.relpath(target, MOVED.get(source, source).parent)}{anchor})"
        path = os.path.relpath(target, ROOT)
        if not target.exists():
            logging.getLogger("mkdocs.hooks").warning("%s links to the missing file %s", source, path)
        if config.repo_url:
            return f"[{link['text']}]({config.repo_url.rstrip('/')}/blob/HEAD/{path}{anchor})"
        return f"`{path}`" if path.endswith(link["text"].strip("`")) else f"{link['text']} (`{path}`)"

    markdown = re.sub(r"^<!--.*-->$", "", markdown, flags=re.MULTILINE)  # A marker would become a row of its table.
    return CODE_OR_LINK.sub(adapt, CODE_OR_LIST_ITEM.sub(indent_list_item, markdown))

# SPDX-License-Identifier: Apache-2.0
"""Hooks for MkDocs, so that pages that are written for GitHub work unchanged on the site.

The navigation comes from docs/README.md. A linked folder or source file gets a page of its own below repository/.
Pages that have moved leave a redirect, because messages and alerts of running gateways name them.
"""

import os
import re
from pathlib import Path

import jieba  # noqa: F401 - without it, the search would silently find no Chinese words
from mkdocs.exceptions import PluginError
from mkdocs.structure.files import File, InclusionLevel

ROOT = Path(__file__).resolve().parent.parent
DOCS = ROOT / "docs"
INDEX = DOCS / "README.md"
CHINESE = ".zh-CN.md"
IMAGES = {".png", ".svg"}
NOT_SEARCHED = "---\nsearch: {exclude: true}\n---\n"

LINK = re.compile(r"\]\((?![a-z]+:|#)([^)\s#]+)(#[^)\s]*)?\)")
LIST_ITEM = re.compile(r"(\d+\.|-) ")

# The new place of each page that has moved, without ".md".
JOINED_WITH_GUIDE = """access-in-a-cluster amqp authentication authorization backlogs bridge delayed-messages events forwarding import
    messages messages.zh-CN quic quotas receipts replay sdks stores tenants tls""".split()
MOVED = {
    **{f"reference/{name}": f"guides/{name}" for name in JOINED_WITH_GUIDE},
    **{f"reference/amqp-{name}": "guides/amqp" for name in ("exchanges", "messages", "queues")},
    "reference/subscriptions": "guides/shared-subscriptions",
}
REDIRECT = """<!doctype html>
<meta charset="utf-8">
<title>Moved</title>
<meta http-equiv="refresh" content="0; url={0}">
<a href="{0}">This page has moved.</a>
"""

# The file or folder behind each page, by the page's path in the site.
sources = {}


def on_config(config):
    config.mdx_configs["toc"].update(slugify=github_anchor)
    config.nav = navigation()


def github_anchor(heading, separator):
    return re.sub(r"[^\w -]", "", heading.lower()).replace(" ", separator)


def navigation():
    """One group for each section of the index. Its folder is that of its first link."""
    sections = []
    for section in re.split(r"^## ", read(INDEX), flags=re.M)[1:]:
        title, text = section.split("\n", 1)
        sections.append((title, [site_path(target) for target in targets(INDEX, text)]))
    listed = [page for _, pages in sections for page in pages]

    groups = [{"Index": "README.md"}]
    for title, pages in sections:
        folder = pages[0].split("/")[0] + "/"
        groups.append({title: [entry(page) for page in unique(pages) if page.startswith(folder)]})
    translations = [page.removesuffix(".md") + CHINESE for page in unique(listed)]
    return groups + [{"简体中文": [page for page in translations if (DOCS / page).exists()]}]


def entry(page):
    """A page, or a folder with its pages."""
    path = DOCS / page
    if path.name not in ("README.md", "index.md"):
        return page
    return {path.parent.name.upper(): unique([page] + [site_path(file) for file in sorted(path.parent.glob("*.md"))])}


def on_files(files, config):
    sources.clear()
    sources.update({file.src_uri: Path(file.abs_src_path) for file in files.documentation_pages()})
    waiting = list(sources.values())
    while waiting:
        source = waiting.pop()
        for target in targets(base(source), markdown_of(source)):
            path = site_path(target)
            if target.exists() and not files.get_file_from_path(path):
                listed = InclusionLevel.INCLUDED if target.is_dir() and DOCS in target.parents else InclusionLevel.NOT_IN_NAV
                if target.suffix in IMAGES:
                    files.append(File.generated(config, path, abs_src_path=str(target)))
                else:
                    files.append(File.generated(config, path, content=markdown_of(target), inclusion=listed))
                    sources[path] = target
                    waiting.append(target)
    for old, new in MOVED.items():
        if not (DOCS / f"{new}.md").exists():
            raise PluginError(f"{old}.md is redirected to {new}.md, which does not exist")
        if not (DOCS / f"{old}.md").exists():
            link = os.path.relpath(f"{new}.html", os.path.dirname(old))
            files.append(File.generated(config, f"{old}.html", content=REDIRECT.format(link)))
    return files


def markdown_of(source):
    if source.suffix == ".md":
        return read(source)
    heading = f"{NOT_SEARCHED}# {source.relative_to(ROOT)}\n\n"
    if source.is_dir():
        children = sorted(child for child in source.iterdir() if child.name != "target" and not child.name.startswith((".", "__")))
        return heading + "".join(f"- [{label(child)}]({child.name})\n" for child in children)
    return f"{heading}`````{source.suffix[1:]}\n{read(source)}\n`````\n"


def label(file):
    return read(file).split("\n")[0].removeprefix("# ") if file.suffix == ".md" else f"`{file.name}`"


def on_page_markdown(markdown, page, config, files):
    source = sources[page.file.src_uri]
    if source.is_file() and source.suffix != ".md":
        return markdown
    if page.file.src_uri.startswith("internals/"):
        page.meta["search"] = {"boost": 0.3}

    def relink(link):
        target = site_path(resolve(base(source), link[1]))
        return f"]({os.path.relpath(target, os.path.dirname(page.file.src_uri) or '.')}{link[2] or ''})"

    # Words behind the language of a block, as in "sh service", are for the tests.
    markdown = re.sub(r"^( *```\w+) .*$", r"\1", markdown, flags=re.M)
    return LINK.sub(relink, indent_lists(markdown))


def indent_lists(markdown):
    """GitHub indents the content of a list item as far as its text; Python-Markdown needs four spaces, and more empty lines."""
    lines, missing, has_paragraphs, in_code = [], 0, False, False
    for line in markdown.split("\n"):
        if not in_code and line[:1].strip():
            item = LIST_ITEM.match(line)
            if item and lines and lines[-1].strip() and (not missing or has_paragraphs):
                lines.append("")
            missing = 4 - item.end() if item else 0
            has_paragraphs = False
        has_paragraphs |= not line.strip()
        lines.append(" " * missing + line if line.startswith(" ") else line)
        in_code ^= line.lstrip().startswith("```")
    return "\n".join(lines)


def on_page_content(html, page, config, files):
    """GitHub removes the backslash of a | in a table also within code."""
    return re.sub(r"<td>.*?</td>", lambda cell: cell[0].replace("\\|", "|"), html)


def site_path(target):
    inside = target == DOCS or DOCS in target.parents
    path = target.relative_to(DOCS) if inside else Path("repository", os.path.relpath(target, ROOT))
    if target.is_dir():
        return (path / ("README.md" if inside and (target / "README.md").exists() else "index.md")).as_posix()
    # A README would take the place of its folder's list of files.
    if not inside and target.name == "README.md":
        return path.with_name("about.md").as_posix()
    return path.as_posix() + ("" if target.suffix in IMAGES | {".md"} or not target.exists() else ".md")


def base(source):
    """The file from which the links of a page count; none for source code, which has no links."""
    return source / "index.md" if source.is_dir() else source if source.suffix == ".md" else None


def targets(page, markdown):
    return [resolve(page, link[1]) for link in LINK.finditer(markdown)] if page else []


def resolve(page, link):
    return Path(os.path.normpath(page.parent / link))


def unique(pages):
    return list(dict.fromkeys(pages))


def read(file):
    return file.read_text(encoding="utf-8")

"""Builds the manual as a site that works without a network, and checks its links.

Usage: build.py TOOLS_DIR OUT_DIR

The tables of docs/README.md and of its directories' README.md become the navigation. Source files that a page links to
get a page each. Pages for contributors are left out.
"""

import os
import re
import shutil
import subprocess
import sys
import tempfile
from collections.abc import Iterator
from html.parser import HTMLParser
from pathlib import Path
from urllib.parse import unquote, urlsplit

HERE = Path(__file__).resolve().parent
ROOT = HERE.parent.parent
DOCS = ROOT / "docs"
CONTENTS = DOCS / "README.md"
FOR_CONTRIBUTORS = ("docs/CONTRIBUTING.md", "docs/internals", "api/tests", "dev", "ledger", "raft", "sim")
PICTURES = (".png", ".svg")
# The page of a larger directory has only the names of its files.
DIRECTORY_FILES_MAX = 10
LINK = r"\[(?P<text>[^\[\]]*)\]\((?P<target>[^)\s]+)\)"
CODE_OR_LINK = re.compile(rf"^ *```.*?^ *```|`[^`\n]*`|{LINK}", re.MULTILINE | re.DOTALL)
ROW = re.compile(rf"^\| {LINK}", re.MULTILINE)


def is_for_contributors(file: Path) -> bool:
    return any(file.is_relative_to(ROOT / path) for path in FOR_CONTRIBUTORS)


def place(file: Path) -> Path:
    """Returns the path that a file of the repository has among the book's sources."""
    if file == CONTENTS:
        return Path("index.md")
    if file.suffix not in (".md", *PICTURES):
        return Path("sources") / f"{file.relative_to(ROOT)}.md"
    if file.is_relative_to(DOCS):
        return file.relative_to(DOCS)
    return Path("repository") / file.relative_to(ROOT)


def listing(source: Path) -> str:
    """Returns a page that shows a source file or a directory."""
    title = f"# {source.relative_to(ROOT)}\n\n"
    if source.is_file():
        return title + code_block(source)
    files = sorted(file for file in source.iterdir() if file.is_file())
    if len(files) > DIRECTORY_FILES_MAX:
        return title + "The repository has these files:\n\n" + "".join(f"- `{file.name}`\n" for file in files)
    return title + "".join(f"## {file.name}\n\n{code_block(file)}\n" for file in files)


def code_block(file: Path) -> str:
    # mdBook would hide the lines of a block of `rust` that begin with "#", and `rs` is highlighted alike.
    return f"`````{file.suffix[1:]}\n{file.read_text('utf-8')}\n`````\n"


def copy_page(page: Path, book: Path) -> list[Path]:
    """Writes a page into the book with its links adjusted, and returns the files that they lead to."""
    linked = []

    def adjust(match: re.Match[str]) -> str:
        url = urlsplit(match["target"] or "")
        if url.scheme or not url.path:
            return match[0]
        file = (page.parent / url.path).resolve()
        if not file.exists() or not file.is_relative_to(ROOT):
            sys.exit(f"manual: {page.relative_to(ROOT)} links to {url.path}, which is not in the repository")
        if is_for_contributors(file):
            return f'<abbr title="{file.relative_to(ROOT)} in the repository">{match["text"]}</abbr>'
        linked.append(file)
        return f"[{match['text']}]({url._replace(path=os.path.relpath(place(file), place(page).parent)).geturl()})"

    (book / place(page)).write_text(CODE_OR_LINK.sub(adjust, page.read_text("utf-8")), "utf-8")
    return linked


def copy_reachable(book: Path) -> set[Path]:
    """Copies the contents page and everything that links lead to from there, and returns those files."""
    copied: set[Path] = set()
    waiting = [CONTENTS]
    while waiting:
        file = waiting.pop()
        if file in copied:
            continue
        copied.add(file)
        (book / place(file)).parent.mkdir(parents=True, exist_ok=True)
        if file.suffix == ".md":
            waiting += copy_page(file, book)
        elif file.suffix in PICTURES:
            shutil.copyfile(file, book / place(file))
        else:
            (book / place(file)).write_text(listing(file), "utf-8")
    return copied


def entries(index: Path, depth: int = 0) -> Iterator[tuple[int, str, Path]]:
    """Yields the depth, the title and the file of each page in an index's table, and in the indexes that it lists."""
    for title, target in ROW.findall(index.read_text("utf-8")):
        page = (index.parent / target).resolve()
        yield depth, title, page
        if page.name == CONTENTS.name and page.is_relative_to(DOCS):
            yield from entries(page, depth + 1)


def summary(files: set[Path]) -> str:
    """Returns mdBook's navigation: the pages of the indexes, and then the other files."""
    lines = ["[The manual](index.md)\n"]
    listed = {CONTENTS}
    for depth, title, page in entries(CONTENTS):
        listed.add(page)
        lines.append(f"{'  ' * depth}- [{title}]({place(page)})")
    pages = {page for page in DOCS.rglob("*.md") if not is_for_contributors(page)}
    if unlisted := sorted(str(page.relative_to(ROOT)) for page in pages - listed):
        sys.exit(f"manual: no README.md in docs/ lists {', '.join(unlisted)}")
    lines += ["\n# Appendix\n", "- [Linked files]()"]
    others = sorted(file for file in files - listed if file.suffix not in PICTURES)
    lines += [f"  - [{file.relative_to(ROOT)}]({place(file)})" for file in others]
    return "\n".join(lines) + "\n"


class Page(HTMLParser):
    """The anchors of a built page, the links that it has, and the files that it loads."""

    def __init__(self, file: Path) -> None:
        super().__init__()
        self.anchors: set[str] = set()
        self.links: list[str] = []
        self.loads: list[str] = []
        self.feed(file.read_text("utf-8"))

    def handle_starttag(self, tag: str, attrs: list[tuple[str, str | None]]) -> None:
        for name, value in attrs:
            if value and name == "id":
                self.anchors.add(value)
            elif value and name in ("href", "src"):
                (self.links if tag == "a" else self.loads).append(value)


def broken_links(site: Path) -> list[str]:
    """Returns a message for each link without a target in the site, and for each file that needs a network."""
    pages = {file: Page(file) for file in sorted(site.rglob("*.html"))}
    broken = []
    for file, page in pages.items():
        for link in page.links + page.loads:
            url = urlsplit(link)
            if url.scheme or url.netloc:
                works = link not in page.loads
            else:
                target = (file.parent / unquote(url.path)).resolve() if url.path else file
                has_anchor = target in pages and unquote(url.fragment) in pages[target].anchors
                works = target.is_file() and (not url.fragment or has_anchor)
            if not works:
                broken.append(f"manual: {file.relative_to(site)} refers to {link}, which is not in the site")
    return broken


def main(tools: Path, out: Path) -> None:
    with tempfile.TemporaryDirectory() as directory:
        work = Path(directory).resolve()
        for name in ("book.toml", "manual.css", "diagrams.js"):
            shutil.copyfile(HERE / name, work / name)
        files = copy_reachable(work / "src")
        (work / "src/SUMMARY.md").write_text(summary(files), "utf-8")
        shutil.copytree(tools / "mermaid", work / "src/mermaid")
        quiet = {**os.environ, "MDBOOK_LOG": "warn"}
        subprocess.run([tools / "mdbook/bin/mdbook", "build", work], check=True, env=quiet)
        if broken := broken_links(work / "book"):
            sys.exit("\n".join(broken))
        shutil.rmtree(out, ignore_errors=True)
        shutil.copytree(work / "book", out)
    print(f"manual: open {out / 'index.html'}", file=sys.stderr)


if __name__ == "__main__":
    main(Path(sys.argv[1]).resolve(), Path(sys.argv[2]).resolve())

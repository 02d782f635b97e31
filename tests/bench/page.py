"""docs/internals/performance.md: each benchmark writes its own section and leaves the rest.

A section stands between two HTML comments. Everything outside of them is written by hand.
"""

import os
import textwrap

ROOT = os.path.dirname(os.path.dirname(os.path.dirname(os.path.abspath(__file__))))
PAGE = os.path.join(ROOT, "docs", "internals", "performance.md")
QUICK = os.environ.get("BENCH_QUICK", "") not in ("", "0")  # a short run changes no page


def write_section(program: str, text: str) -> None:
    """Replaces what this program (a file in tests/bench) wrote before."""
    with open(PAGE, encoding="utf-8") as file:
        page = file.read()
    begin, end = f"<!-- begin: tests/bench/{program} -->", f"<!-- end: tests/bench/{program} -->"
    before, has_begin, rest = page.partition(begin)
    _, has_end, after = rest.partition(end)
    if not has_begin or not has_end:
        raise ValueError(f"{PAGE}: the lines {begin!r} and {end!r} are missing")
    with open(PAGE, "w", encoding="utf-8") as file:
        file.write(f"{before}{begin}\n{text.strip()}\n\n{end}{after}")


def paragraph(text: str) -> str:
    """In lines of at most 120 characters."""
    return textwrap.fill(text, 120, break_long_words=False, break_on_hyphens=False)

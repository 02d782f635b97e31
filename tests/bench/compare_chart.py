"""For compare.py: draws the rates of Hamster and the other stores, as SVG.

Every row that another store has, too, is drawn, whoever wins it. The picture has no background,
and only colours that can be read on white and on black.
"""

import html
from collections.abc import Iterator

import compare_table as table
from compare_rows import NOT_SYNCING, OTHERS, ROWS, SETUPS, TODAY, Row
from compare_table import Cell, Results
from overload_chart import INK, text

WIDTH, LINE = 880, 21
LEFT, COLUMN, BAR = 205, 146, 54  # a column has a figure, and a bar of at most this length
OURS, BEHIND = "#2b7fe0", "#d2601a"
NAMES = {TODAY: "Hamster", **OTHERS}
BOLD, SMALL = ' font-weight="bold"', ' font-size="11"'


def bar_at(store: str) -> int:
    return LEFT + COLUMN * (list(NAMES).index(store) + 1) - BAR


def head() -> Iterator[str]:
    for store, name in NAMES.items():
        colour = f' fill="{OURS}"' if store == TODAY else ""
        yield text(bar_at(store), 16, name, more=BOLD + colour)
        syncing = "does not sync" if store in NOT_SYNCING else "syncs each write"
        yield text(bar_at(store), 31, syncing, more=SMALL)
    yield text(WIDTH - 2, 16, "Hamster to", "end", SMALL)
    yield text(WIDTH - 2, 31, "the best other", "end", SMALL)


def line(row: Row, cells: dict[str, Cell], y: int) -> Iterator[str]:
    stores = [store for store in NAMES if store in row.stores]
    rates = {s: table.median(cells[s]) for s in stores if table.is_good(cells.get(s))}
    best_other = max((rate for store, rate in rates.items() if store != TODAY), default=0)
    is_behind = TODAY in rates and rates[TODAY] < best_other
    yield text(12, y, row.title, "start")
    for store in stores:
        x = bar_at(store)
        figure = table.shown(cells.get(store), lambda c: table.rate_text(table.median(c), row.size))
        is_best = store in rates and rates[store] == max(rates.values())
        yield text(x - 5, y, figure, "end", ' font-size="12"' + (BOLD if is_best else ""))
        if store in rates:
            colour = OURS if store == TODAY else BEHIND if is_behind and is_best else INK
            width = max(1, BAR * rates[store] / max(rates.values()))
            yield f'<rect x="{x}" y="{y - 11}" width="{width:.1f}" height="13" fill="{colour}"/>'
    if TODAY in rates and best_other:
        lead = rates[TODAY] / best_other
        words = f"▼ {min(lead, 0.99):.2f}×" if is_behind else f"{lead:.1f}×"
        yield text(WIDTH - 2, y, words, "end", f'{BOLD} fill="{BEHIND if is_behind else OURS}"')


def draw(results: Results) -> str:
    parts, y = [*head()], 26
    for setup in SETUPS:
        y += LINE + 8
        parts.append(f'<path d="M0 {y - 17}H{WIDTH}" stroke="{INK}" opacity=".3"/>')
        parts.append(text(2, y, setup.title, "start", BOLD))
        for row in ROWS:
            if row.setup == setup and row.is_rate:
                y += LINE
                parts += line(row, results.get(row.key, {}), y)
    y += 10
    legend = "Longer is faster; each row has its own scale. ▼: another store is faster."
    for words in f"{legend} Nodes and clients share one machine.", *table.caption(results):
        y += 16
        parts.append(text(2, y, html.escape(words), "start", SMALL))
    return "\n".join(
        [
            f'<svg xmlns="http://www.w3.org/2000/svg" viewBox="0 0 {WIDTH} {y + 8}"',
            f' width="{WIDTH}" role="img" font-family="sans-serif"',
            f' font-size="13" fill="{INK}">',
            "<title>The rates of Hamster, MinIO, Garage and SeaweedFS on one machine</title>",
            *parts,
            "</svg>",
            "",
        ]
    )

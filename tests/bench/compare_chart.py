"""For compare.py: draws the rates of Hamster and the other stores, as SVG.

Every row that another store has, too, is drawn, whoever wins it. The picture has no background,
and only colours that can be read on white and on black.
"""

import dataclasses
import html
import json
from collections.abc import Iterator
from pathlib import Path

import compare_table as table
from compare_rows import NOT_SYNCING, OTHERS, ROWS, SETUPS, TODAY, Row
from compare_table import Cell, Results
from overload_chart import INK, text

WIDTH, LINE = 880, 19
LEFT, COLUMN, BAR = 205, 146, 54  # a column has a figure, and a bar of at most this length
OURS, BEHIND = "#2b7fe0", "#d2601a"
NAMES = {TODAY: "Hamster", **OTHERS}
BOLD, SMALL = ' font-weight="bold"', ' font-size="11"'
# What other programs keep: {"rows": [{"work": TEXT, "unit": TEXT, "hamster": RATE, "minio": RATE}]}
KEPT = {
    "disks.json": "one node, several disks (directories of one file system)",
    "hard_disk.json": "one node on a hard disk (a model)",
}


@dataclasses.dataclass
class Bars:
    work: str
    figures: dict[str, str]  # these two by the store
    rates: dict[str, float]  # only of those that have one


Groups = dict[str, list[Bars]]  # by their titles


def bars_of(row: Row, cells: dict[str, Cell]) -> Bars:
    def figure(cell: Cell) -> str:
        return table.rate_text(table.median(cell), row.size)

    stores = [store for store in NAMES if store in row.stores]
    rates = {s: table.median(cells[s]) for s in stores if table.is_good(cells.get(s))}
    return Bars(
        row.title, {store: table.shown(cells.get(store), figure) for store in stores}, rates
    )


def kept_bars(path: Path) -> Iterator[Bars]:
    if not path.exists():
        yield Bars(table.MISSING, {}, {})
        return
    for row in json.loads(path.read_text(encoding="utf-8"))["rows"]:
        rates = {store: row[store] for store in NAMES if row.get(store) is not None}
        unit = f" {row['unit']}".removeprefix(" requests")
        if len(rates) > 1:
            yield Bars(row["work"], {s: table.number(r) + unit for s, r in rates.items()}, rates)


def kept_groups(folder: Path) -> Groups:
    return {title: [*kept_bars(folder / name)] for name, title in KEPT.items()}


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


def line(bars: Bars, y: int) -> Iterator[str]:
    rates = bars.rates
    best_other = max((rate for store, rate in rates.items() if store != TODAY), default=0)
    is_behind = TODAY in rates and rates[TODAY] < best_other
    yield text(12, y, html.escape(bars.work), "start")
    for store, figure in bars.figures.items():
        x = bar_at(store)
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


def draw(results: Results, more: Groups) -> str:
    groups: Groups = {setup.title: [] for setup in SETUPS}
    for row in ROWS:
        if row.is_rate:
            groups[row.setup.title].append(bars_of(row, results.get(row.key, {})))
    parts, y = [*head()], 28
    for title, lines in (groups | more).items():
        y += LINE + 8
        parts.append(f'<path d="M0 {y - 17}H{WIDTH}" stroke="{INK}" opacity=".3"/>')
        parts.append(text(2, y, title, "start", BOLD))
        for bars in lines:
            y += LINE
            parts += line(bars, y)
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

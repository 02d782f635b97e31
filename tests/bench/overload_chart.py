"""For overload.py: draws goodput and p99 against offered load, as SVG.

The picture has no background, and only colours that can be read on white and on black. The lines
differ in their dashes too.
"""

import dataclasses
import math
from collections.abc import Callable

WIDTH, HEIGHT = 820, 350
TOP, BOTTOM, PANEL = 70, 295, 320  # of the two plots; PANEL is their width
INK = "#777f88"
STYLES = ['stroke="#2b7fe0"', 'stroke="#d2601a" stroke-dasharray="7 4"']


@dataclasses.dataclass
class Point:
    offered: int  # requests a second
    goodput: float
    p99_ms: float


Lines = dict[str, list[Point]]
Ticks = dict[float, str]  # from the least value to the greatest


def even_ticks(most: float) -> Ticks:
    most = max(most, 4)
    unit = 10 ** math.floor(math.log10(most / 4))
    step = next(unit * n for n in (1, 2, 5, 10) if most / (unit * n) <= 6)
    return {step * i: f"{step * i:,}" for i in range(math.ceil(most / step) + 1)}


def time_ticks(logs: list[float]) -> Ticks:
    """By the logarithm of milliseconds."""
    powers = range(math.floor(min(logs)), math.floor(max(logs)) + 2)
    return {p: f"{10**p:g} ms" if p < 3 else f"{10 ** (p - 3)} s" for p in powers}


def text(x: float, y: float, words: str, anchor: str = "middle", more: str = "") -> str:
    return f'<text x="{x:.0f}" y="{y:.0f}" text-anchor="{anchor}"{more}>{words}</text>'


def path(points: list[tuple[float, float]], style: str) -> str:
    pairs = " ".join(f"{x:.1f},{y:.1f}" for x, y in points)
    return f'<polyline points="{pairs}" fill="none" {style}/>'


def panel(
    left: int, title: str, lines: Lines, value: Callable[[Point], float], ticks: Ticks
) -> list[str]:
    across = even_ticks(max(point.offered for line in lines.values() for point in line))

    def x(offered: float) -> float:
        return left + PANEL * offered / max(across)

    def y(of: float) -> float:
        return BOTTOM - (BOTTOM - TOP) * (of - min(ticks)) / (max(ticks) - min(ticks))

    parts = [text(left, TOP - 16, title, "start", ' font-weight="bold"')]
    for at, label in ticks.items():
        parts.append(path([(left, y(at)), (left + PANEL, y(at))], f'stroke="{INK}" opacity=".3"'))
        parts.append(text(left - 8, y(at) + 4, label, "end"))
    parts += [text(x(at), BOTTOM + 20, label) for at, label in across.items()]
    parts.append(text(left + PANEL / 2, BOTTOM + 42, "offered PUTs of 1 MiB a second"))
    for line, style in zip(lines.values(), STYLES, strict=True):
        points = [(x(point.offered), y(value(point))) for point in line]
        parts.append(path(points, f'{style} stroke-width="2.5"'))
        dot = style.split()[0].replace("stroke", "fill")
        parts += [f'<circle cx="{a:.1f}" cy="{b:.1f}" r="3.5" {dot}/>' for a, b in points]
    return parts


def draw(lines: Lines) -> str:
    def log_p99(point: Point) -> float:
        return math.log10(max(point.p99_ms, 1))

    points = [point for line in lines.values() for point in line]
    parts = [
        f'<svg xmlns="http://www.w3.org/2000/svg" viewBox="0 0 {WIDTH} {HEIGHT}" width="{WIDTH}"',
        f' role="img" font-family="sans-serif" font-size="14" fill="{INK}">',
        "<title>Goodput and p99 against offered load, with and without the limiter</title>",
    ]
    for left, name, style in zip((60, 250), lines, STYLES, strict=True):
        parts.append(path([(left, 16), (left + 30, 16)], f'{style} stroke-width="2.5"'))
        parts.append(text(left + 38, 21, name, "start"))
    rates = even_ticks(max(point.goodput for point in points))
    parts += panel(60, "goodput: PUTs stored a second", lines, lambda p: p.goodput, rates)
    times = time_ticks([log_p99(point) for point in points])
    parts += panel(475, "p99 of the stored PUTs", lines, log_p99, times)
    return "\n".join([*parts, "</svg>", ""])

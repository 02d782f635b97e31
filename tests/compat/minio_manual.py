"""The tables of the manual's page about MinIO's clients."""

import pathlib

from hamster_process import ROOT


def rows_under(heading):
    """The cells of the rows that begin with code, without backticks."""
    page = pathlib.Path(ROOT, "docs", "reference", "minio-clients.md").read_text()
    section = page.split(f"\n## {heading}\n")[1].split("\n## ")[0]
    return [
        [cell.strip(" `") for cell in line.split("|")[1:-1]]
        for line in section.splitlines()
        if line.startswith("| `")
    ]

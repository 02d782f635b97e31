"""Bodies that a store with compression really compresses."""

import random

FEW_VALUES = bytes(value & 0x81 for value in range(256))


def shrinking(size: int, rng: random.Random | None = None) -> bytes:
    """Random bytes. Three of four have only four values."""
    whole = (rng or random).randbytes(size)
    body = bytearray(whole.translate(FEW_VALUES))
    body[::4] = whole[::4]
    return bytes(body)

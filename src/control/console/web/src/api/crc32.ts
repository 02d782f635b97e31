// The CRC-32 of S3's checksums and of ZIP.

// Row n of 256 entries says what a byte adds to the sum if n more bytes follow it.
const TABLE = Int32Array.from({ length: 4 * 256 }, (_, at) => {
  let sum = at & 0xff;
  for (let bits = 8 * (1 + (at >> 8)); bits > 0; bits--) {
    sum = sum & 1 ? 0xedb88320 ^ (sum >>> 1) : sum >>> 1;
  }
  return sum;
});

/** `before` is the sum of the bytes that came before these. */
export function crc32(bytes: Uint8Array, before = 0): number {
  const { length } = bytes;
  const view = new DataView(bytes.buffer, bytes.byteOffset, length);
  let sum = ~before;
  let at = 0;
  for (; at + 4 <= length; at += 4) {
    sum ^= view.getInt32(at, true);
    sum =
      (TABLE[768 + (sum & 0xff)] ?? 0) ^
      (TABLE[512 + ((sum >>> 8) & 0xff)] ?? 0) ^
      (TABLE[256 + ((sum >>> 16) & 0xff)] ?? 0) ^
      (TABLE[sum >>> 24] ?? 0);
  }
  for (; at < length; at++) sum = (TABLE[(sum ^ view.getUint8(at)) & 0xff] ?? 0) ^ (sum >>> 8);
  return ~sum >>> 0;
}

/** As `x-amz-checksum-crc32` wants it. */
export function crc32Header(sum: number): string {
  return btoa(String.fromCharCode(...[24, 16, 8, 0].map((shift) => (sum >>> shift) & 0xff)));
}

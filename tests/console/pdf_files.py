"""Small PDFs, each with one thing that a viewer must be able to do."""

import struct

RED_PAGE = b"1 0 0 rg 0 0 200 300 re f"
# Eight by eight red pixels.
JPEG_2000 = bytes.fromhex(
    "ff4fff51002f0000000000080000000800000000000000000000000800000008000000000000000000030701010701"
    "01070101ff52000c00000001000004040001ff5c00044040ff640005000178ff90000a0000000000260001ff93cfb4"
    "1414005caf87df8028115054a36fdf8028115054a36fffd9"
)
FONTS = (
    b"/Resources<</Font<</Sans<</Type/Font/Subtype/Type1/BaseFont/Helvetica>>"
    b"/Signs<</Type/Font/Subtype/Type1/BaseFont/ZapfDingbats>>"
    b"/Japanese<</Type/Font/Subtype/Type0/BaseFont/HeiseiMin-W3/Encoding/90ms-RKSJ-H"
    b"/DescendantFonts[<</Type/Font/Subtype/CIDFontType0/BaseFont/HeiseiMin-W3"
    b"/CIDSystemInfo<</Registry(Adobe)/Ordering(Japan1)/Supplement 2>>"
    b"/FontDescriptor<</Type/FontDescriptor/FontName/HeiseiMin-W3/Flags 6>>>>]>>>>>>"
)


def stream(entries, data):
    return b"<<%s/Length %d>>\nstream\n%s\nendstream" % (entries, len(data), data)


def pdf(drawing=RED_PAGE, pages=1, in_catalog=b"", in_page=b"", in_trailer=b"", fourth=b"null"):
    """All pages are alike. They are the objects from 5 on."""
    kids = b" ".join(b"%d 0 R" % (5 + n) for n in range(pages))
    objects = [
        b"<</Type/Catalog/Pages 2 0 R%s>>" % in_catalog,
        b"<</Type/Pages/Kids[%s]/Count %d>>" % (kids, pages),
        stream(b"", drawing),
        fourth,
        *[b"<</Type/Page/Parent 2 0 R/MediaBox[0 0 200 300]/Contents 3 0 R%s>>" % in_page] * pages,
    ]
    body, table = b"%PDF-1.7\n", b"xref\n0 %d\n0000000000 65535 f \n" % (len(objects) + 1)
    for number, content in enumerate(objects, 1):
        table += b"%010d 00000 n \n" % len(body)
        body += b"%d 0 obj\n%s\nendobj\n" % (number, content)
    trailer = b"trailer\n<</Size %d/Root 1 0 R%s>>\n" % (len(objects) + 1, in_trailer)
    return body + table + trailer + b"startxref\n%d\n%%%%EOF\n" % len(body)


def with_password():
    keys = b"/O<%s>/U<%s>" % (b"11" * 32, b"22" * 32)
    return pdf(in_trailer=b"/ID[(a)(a)]/Encrypt<</Filter/Standard/V 1/R 2/P -4%s>>" % keys)


def without_its_fonts():
    """Two words, and below them a letter that is a large red square."""
    words = b"/Sans 14 Tf 10 280 Td (Lease) Tj /Japanese 14 Tf 110 0 Td <93fa967b8cea> Tj"
    return pdf(b"BT %s 1 0 0 rg /Signs 150 Tf -80 -115 Td (n) Tj ET" % words, in_page=FONTS)


def red_scans():
    def scan(entries, data):
        picture = stream(b"/Subtype/Image/Width 8/Height 8" + entries, data)
        resources = b"/Resources<</XObject<</Scan 4 0 R>>>>"
        return pdf(b"200 0 0 300 0 0 cm /Scan Do", in_page=resources, fourth=picture)

    def segment(number, kind, data):
        return struct.pack(">IBBBI", number, kind, 0, 1, len(data)) + data

    blank_fax = b"\xff\x00\x10\x01"  # eight rows like the one above them, and the end
    area = struct.pack(">IIII", 8, 8, 0, 0)
    jbig2 = segment(0, 48, area + bytes(3)) + segment(1, 38, area + b"\0\1" + blank_fax)
    red_paper = b"/BitsPerComponent 1/ColorSpace[/Indexed/DeviceRGB 1<000000ff0000>]"
    fax = b"/Filter/CCITTFaxDecode/DecodeParms<</K -1/Columns 8/Rows 8>>"
    return {
        "jpx.pdf": scan(b"/BitsPerComponent 8/ColorSpace/DeviceRGB/Filter/JPXDecode", JPEG_2000),
        "jbig2.pdf": scan(red_paper + b"/Filter/JBIG2Decode", jbig2),
        "fax.pdf": scan(red_paper + fax, blank_fax),
    }

"""Generates the test workbooks and Parquet files with commonly used libraries:

    pip install openpyxl pyarrow xlsxwriter && python make.py
"""

import datetime as dt
import zipfile
from decimal import Decimal

import openpyxl
import pyarrow as pa
import pyarrow.parquet as pq
import xlsxwriter

AT = [dt.datetime(2026, 1, 31, 8, 0), dt.datetime(2026, 1, 31, 8, 5)]


def book(name, fill, **kwargs):
    wb = openpyxl.Workbook()
    fill(wb, wb.active)
    wb.save(name)
    settle(name, **kwargs)


def settle(name, replace=()):
    """Rewrites the archive with a fixed timestamp, so that the output is reproducible."""
    parts = []
    with zipfile.ZipFile(name) as z:
        for i in z.infolist():
            data = z.read(i)
            if i.filename == "docProps/core.xml":
                continue
            for part, old, new in replace:
                if i.filename == part:
                    assert old in data, (name, old)
                    data = data.replace(old, new)
            parts.append((i.filename, data))
    with zipfile.ZipFile(name, "w", zipfile.ZIP_DEFLATED) as z:
        for part, data in parts:
            z.writestr(zipfile.ZipInfo(part, (2026, 1, 1, 0, 0, 0)), data, zipfile.ZIP_DEFLATED)


def rows(ws, *lines):
    for line in lines:
        ws.append(line)


def plain(wb, ws):
    rows(ws, ["at", "meter", "kwh"], [AT[0], "m1", 0.25], [AT[1], "m2", 1234.5])


def title(wb, ws):
    ws.merge_cells("A1:C1")
    rows(ws, ["Readings of January"], [], ["At", "Meter", "kWh"], [AT[0], "m1", 0.25], [],
         [AT[1], "m2", 1234.5], ["Total", None, 1234.75])


def formulas(wb, ws):
    rows(ws, ["at", "meter", "kwh"], [AT[0], "m1", 0.25], [AT[1], "m2", "=C2*2"])


def errors(wb, ws):
    rows(ws, ["at", "meter", "kwh"], [AT[0], "m1", "#N/A"])


def merged(wb, ws):
    rows(ws, ["meter", "at", "kwh"], ["m1", AT[0], 1], [None, AT[1], 2], ["m2", AT[1], 3])
    ws.merge_cells("A2:A3")


def merged_numbers(wb, ws):
    rows(ws, ["meter", "at", "kwh"], ["m1", AT[0], 1], ["m2", AT[1], None])
    ws.merge_cells("C2:C3")


def sheets(wb, ws):
    ws.title = "Notes"
    rows(ws, ["Made by the meter reader"])
    old = wb.create_sheet("Old")
    rows(old, ["at", "meter", "kwh"], [AT[0], "old", 9])
    old.sheet_state = "hidden"
    plain(wb, wb.create_sheet("January"))
    february = wb.create_sheet("February")
    rows(february, ["at", "meter", "kwh"], [AT[0], "m9", 9])


def texts(wb, ws):
    rows(ws, ["at", "meter", "kwh"], ["31.01.2026 08:00", "007", "0,25"], ["31.01.2026 08:05", "008", "1234,5"])


def formats(wb, ws):
    rows(ws, ["code", "share", "day", "span", "paid", "big"],
         [123, 0.25, dt.date(2026, 1, 31), dt.timedelta(hours=36, minutes=30), True, 0.1 + 0.2])
    ws["A2"].number_format = "00000"
    ws["B2"].number_format = "0%"
    ws["C2"].number_format = "[$-407]d. mmmm yyyy"
    ws["F2"].number_format = '#,##0.00 "days"'


def since_1904(wb, ws):
    wb.epoch = openpyxl.utils.datetime.CALENDAR_MAC_1904
    plain(wb, ws)


def inline(wb, ws):
    rows(ws, ["at", "meter", "kwh"], [AT[0], "x", 0.25])


book("plain.xlsx", plain)
book("title.xlsx", title)
book("formula.xlsx", formulas)
book("error.xlsx", errors)
book("merged.xlsx", merged)
book("merged-number.xlsx", merged_numbers)
book("sheets.xlsx", sheets)
book("text.xlsx", texts)
book("formats.xlsx", formats)
book("1904.xlsx", since_1904)

NS = 'xmlns="http://schemas.openxmlformats.org/spreadsheetml/2006/main"'
REL = "http://schemas.openxmlformats.org/officeDocument/2006/relationships"


def excel(name, shared, styles, sheet):
    """Writes a workbook as Excel and LibreOffice do, with a shared string table."""
    with zipfile.ZipFile(name, "w") as z:
        for part, text in {
            "[Content_Types].xml": "<Types/>",
            "xl/workbook.xml": f'<workbook {NS} xmlns:r="{REL}"><sheets><sheet name="Tabelle1" '
                               'sheetId="1" r:id="rId1"/></sheets></workbook>',
            "xl/_rels/workbook.xml.rels": "<Relationships>" + "".join(
                f'<Relationship Id="rId{i}" Type="{REL}/{kind}" Target="{to}"/>'
                for i, (kind, to) in enumerate([
                    ("worksheet", "worksheets/sheet1.xml"), ("sharedStrings", "/xl/sharedStrings.xml"),
                    ("styles", "styles.xml")], 1)) + "</Relationships>",
            "xl/sharedStrings.xml": f"<sst {NS}>{shared}</sst>",
            "xl/styles.xml": f"<styleSheet {NS}>{styles}</styleSheet>",
            "xl/worksheets/sheet1.xml": f"<worksheet {NS}><sheetData>{sheet}</sheetData></worksheet>",
        }.items():
            z.writestr(zipfile.ZipInfo(part, (2026, 1, 1, 0, 0, 0)), text, zipfile.ZIP_DEFLATED)


excel("shared.xlsx",
      "<si><t>at</t></si><si><t>meter</t></si><si><t>kwh</t></si>"
      '<si><r><t>a</t></r><r><rPr><b/></rPr><t xml:space="preserve"> &amp; b</t></r>'
      "<rPh><t>spoken</t></rPh></si><si><t>two_x000D_\nlines</t></si>",
      '<numFmts><numFmt numFmtId="164" formatCode="dd/mm/yyyy\\ hh:mm"/></numFmts>'
      '<cellXfs><xf numFmtId="0"/><xf numFmtId="164"/></cellXfs>',
      '<row r="1"><c r="A1" t="s"><v>0</v></c><c r="B1" t="s"><v>1</v></c><c r="C1" t="s"><v>2</v></c></row>'
      '<row r="2"><c r="A2" s="1"><v>46053.333333333336</v></c><c r="B2" t="s"><v>3</v></c>'
      "<c r=\"C2\"><f>1/4</f><v>0.25</v></c></row>"
      '<row r="4"><c r="A4" s="1"><v>46053</v></c><c r="B4" t="s"><v>4</v></c></row>')


def table(name, columns, types, **kwargs):
    pq.write_table(pa.table(columns, pa.schema(types)), name, **kwargs)


table("plain.parquet", {"at": AT, "meter": ["m1", "m2"], "kwh": [Decimal("0.250"), None]},
      [("at", pa.timestamp("us")), ("meter", pa.string()), ("kwh", pa.decimal128(10, 3))])
table("utc.parquet", {"at": AT, "meter": ["m1", ""], "kwh": [0.25, 1234.5]},
      [("at", pa.timestamp("ns", "UTC")), ("meter", pa.string()), ("kwh", pa.float64())],
      compression="zstd", row_group_size=1)
table("types.parquet",
      {"id": [2**63 + 1, None], "day": [dt.date(2026, 1, 31), None], "clock": [dt.time(8, 5, 1, 250), None],
       "on": [True, False], "raw": [b"\x00\xff", b""], "tags": [["a", 'b"c', None], []],
       "place": [{"city": "Köln"}, None]},
      [("id", pa.uint64()), ("day", pa.date32()), ("clock", pa.time64("us")), ("on", pa.bool_()),
       ("raw", pa.binary()), ("tags", pa.list_(pa.string())), ("place", pa.struct([("city", pa.string())]))])
table("spark.parquet", {"at": AT, "meter": ["m1", "m2"], "kwh": [1, 2]},
      [("at", pa.timestamp("ns")), ("meter", pa.string()), ("kwh", pa.int32())],
      use_deprecated_int96_timestamps=True, compression="gzip")
table("empty.parquet", {"v": ["a", None, "b"]}, [("v", pa.string())])
pq.write_table(pa.table({"name": ["name", "bo", "cy"]}), "one-text.parquet")
pq.write_table(pa.table({"id": [1, 2, 3]}), "one-int.parquet")
pq.write_table(pa.table({"0": ["ada", "bo"], "1": ["007", "2026-01-31"]}), "digits.parquet")
table("scalars.parquet",
      {"small": [-128, None], "wide": [2**32 - 1, None], "v": [float("nan"), float("-inf")], "r": [0.1, 1e30],
       "half": [0.333251953125, -65504.0], "halves": [[1.5, None], []], "ids": [[1, 2], []],
       "raw": [b"ab", b""], "doc": ['{"a":1}', None], "ns": [1_000_000_001, 0]},
      [("small", pa.int8()), ("wide", pa.uint32()), ("v", pa.float64()), ("r", pa.float32()),
       ("half", pa.float16()), ("halves", pa.list_(pa.float16())), ("ids", pa.list_(pa.int64())),
       ("raw", pa.binary()), ("doc", pa.json_()), ("ns", pa.timestamp("ns"))], store_schema=False)
table("map.parquet", {"id": [1], "m": [[("a", 1)]]}, [("id", pa.int64()), ("m", pa.map_(pa.string(), pa.int64()))])


def empty_page(name):
    """Writes a version 2 page without values that claims to be compressed, as parquet-java does."""
    table(name, {"v": [None, None], "n": [1, 2]}, [("v", pa.float32()), ("n", pa.int64())],
          data_page_version="2.0", use_dictionary=False, write_statistics=False)
    with open(name, "rb") as f:
        data = f.read()
    uncompressed = b"\x15\x00\x12"  # repetition_levels_byte_length = 0, is_compressed = false
    assert 0 < data.find(uncompressed) < 30
    with open(name, "wb") as f:
        f.write(data.replace(uncompressed, b"\x15\x00\x11", 1))
    assert pq.read_table(name).to_pydict() == {"v": [None, None], "n": [1, 2]}


empty_page("empty-page.parquet")


def written(name, fill):
    """Writes a workbook with XlsxWriter, which stores 0 as the value of a formula."""
    with xlsxwriter.Workbook(name) as wb:
        fill(wb, wb.add_worksheet())
    settle(name)


def lines(ws, top, *values):
    for i, line in enumerate(values):
        ws.write_row(top + i, 0, line)


def merged_header(wb, ws):
    ws.merge_range("A1:A2", "name")
    ws.merge_range("B1:B2", "city")
    lines(ws, 2, ["Ada", "Ulm"], ["Bo", "Rome"])


def cover(wb, ws):
    ws.name = "Read me"
    lines(ws, 0, ["Columns:"], ["name"])
    lines(wb.add_worksheet("Data"), 0, ["name", "age"], ["Ada", 36])


def two_tables(wb, ws):
    lines(ws, 0, ["Author", "Ada"], ["Source", "meters"])
    lines(wb.add_worksheet("Data"), 0, ["name", "age"], ["Ada", 36])


def array_formula(wb, ws):
    lines(ws, 0, ["n", "twice"], [1], [2])
    ws.write_array_formula("B2:B3", "{=A2:A3*2}")


def cell_types(wb, ws):
    lines(ws, 0, ["Two\nlines"], ["day", "at", "clock", "span", "age", "born", "note"])
    for column, (v, code) in enumerate([(46053, "yyyy-mm-dd"), (46053, "yyyy-mm-dd hh:mm"), (0.5, "hh:mm"),
                                        (0.5, "[h]:mm")]):
        ws.write(2, column, v, wb.add_format({"num_format": code}))
    ws.write_row(2, 4, ["69", "1947-01-08"])


written("uncalculated.xlsx", lambda wb, ws: lines(ws, 0, ["n", "twice"], [2, "=A2*2"]))
written("array-formula.xlsx", array_formula)
written("merged-header.xlsx", merged_header)
written("cover.xlsx", cover)
written("two-tables.xlsx", two_tables)
written("cell-types.xlsx", cell_types)
written("units.xlsx", lambda wb, ws: lines(ws, 0, ["name", "weight"], [None, "kg"], ["Ada", 60.5]))

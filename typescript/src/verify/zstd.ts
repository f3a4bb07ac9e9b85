// A decoder for RFC 8878 with the restrictions of docs/spec/frames.md. Libraries accept frames that
// Weir rejects, so the specification rules them out.
import { Reader } from "../codec/bytes.js";
import { MalformedError } from "../codec/errors.js";

const MAGIC = [0x28, 0xb5, 0x2f, 0xfd];
const MAX_CONTENT = 64 << 20;
const MAX_BLOCK = 128 << 10;
const MAX_CODE_BITS = 11;

function check(ok: boolean, part: string): asserts ok {
  if (!ok) throw new MalformedError(`a Zstandard frame has invalid ${part}`);
}

const highBit = (n: number) => 31 - Math.clz32(n);
const littleEndian = (reader: Reader, size: number) => Number(reader.littleEndian(size));

/** Returns n <= 25 bits from a bit position on. Bits beyond either end are 0. */
function bitsAt(bytes: Uint8Array, position: number, n: number): number {
  const i = position >> 3;
  const word = bytes[i] | (bytes[i + 1] << 8) | (bytes[i + 2] << 16) | (bytes[i + 3] << 24);
  return (word >>> (position & 7)) & ((1 << n) - 1);
}

/** A bitstream that is read from its end. */
class BackwardBits {
  private readonly bytes: Uint8Array;
  /** The number of unread bits, which is negative after reading too many. */
  remaining: number;

  constructor(bytes: Uint8Array) {
    check(bytes[bytes.length - 1] > 0, "padding");
    this.bytes = bytes;
    this.remaining = 8 * (bytes.length - 1) + highBit(bytes[bytes.length - 1]);
  }

  peek(n: number): number {
    return bitsAt(this.bytes, this.remaining - n, n);
  }

  read(n: number): number {
    if (n > 25) return this.read(n - 16) * 65536 + this.read(16);
    return bitsAt(this.bytes, (this.remaining -= n), n);
  }
}

/** A decoding table with 2^log states, for FSE or for Huffman codes. */
interface Table {
  log: number;
  symbols: number[];
  bits: number[];
  /** For FSE, the first of the states that can follow each state. */
  bases: number[];
}

function buildFse(log: number, probabilities: number[]): Table {
  const size = 1 << log;
  const symbols = new Array<number>(size).fill(0);
  let end = size;
  probabilities.forEach((p, symbol) => {
    if (p < 0) symbols[--end] = symbol;
  });
  let position = 0;
  probabilities.forEach((p, symbol) => {
    for (let i = 0; i < p; i++) {
      symbols[position] = symbol;
      do position = (position + (size >> 1) + (size >> 3) + 3) & (size - 1);
      while (position >= end);
    }
  });
  const counts = probabilities.map(Math.abs);
  const ranks = symbols.map((symbol) => counts[symbol]++);
  const bits = ranks.map((rank) => log - highBit(rank));
  return { log, symbols, bits, bases: ranks.map((rank, i) => (rank << bits[i]) - size) };
}

function readFse(reader: Reader, maxLog: number, maxSymbol: number): Table {
  const bytes = reader.data.subarray(reader.position);
  let position = 0;
  const read = (n: number) => bitsAt(bytes, (position += n) - n, n);
  const log = read(4) + 5;
  check(log <= maxLog, "probabilities");
  const probabilities: number[] = [];
  for (let points = 1 << log; points > 0;) {
    const width = highBit(points + 1);
    const spare = (2 << width) - 2 - points;
    let value = read(width);
    if (value >= spare && read(1)) value += (1 << width) - spare;
    probabilities.push(value - 1);
    points -= Math.abs(value - 1);
    for (let zeros = value === 1 ? 3 : 0; zeros === 3 && probabilities.length <= maxSymbol;) {
      zeros = read(2);
      for (let i = 0; i < zeros; i++) probabilities.push(0);
    }
    check(probabilities.length <= maxSymbol + 1, "probabilities");
  }
  check(probabilities.filter(Boolean).length >= 2, "probabilities");
  reader.take(Math.ceil(position / 8));
  return buildFse(log, probabilities);
}

function readWeights(reader: Reader): number[] {
  const head = reader.u8();
  if (head >= 128) {
    const bytes = reader.take((head - 126) >> 1);
    return Array.from({ length: head - 127 }, (_, i) => (bytes[i >> 1] >> (i & 1 ? 0 : 4)) & 15);
  }
  const part = new Reader(reader.take(head));
  const table = readFse(part, 6, MAX_CODE_BITS);
  const stream = new BackwardBits(part.take(part.remaining));
  let [state, other] = [stream.read(table.log), stream.read(table.log)];
  const weights: number[] = [];
  while (table.bits[state] <= stream.remaining && weights.length < 255) {
    weights.push(table.symbols[state]);
    [state, other] = [other, table.bases[state] + stream.read(table.bits[state])];
  }
  check(stream.remaining === 0 && weights.length + 2 <= 255, "weights");
  return [...weights, table.symbols[state], table.symbols[other]];
}

function readHuffman(reader: Reader): Table {
  const weights = readWeights(reader);
  const sum = weights.reduce((total, weight) => total + ((1 << weight) >> 1), 0);
  const log = highBit(sum) + 1;
  const rest = (1 << log) - sum;
  weights.push(highBit(rest) + 1);
  check(
    sum > 0 && log <= MAX_CODE_BITS && (rest & (rest - 1)) === 0 && weights.includes(1),
    "weights",
  );
  const table: Table = { log, symbols: [], bits: [], bases: [] };
  for (let weight = 1; weight <= log; weight++) {
    weights.forEach((own, symbol) => {
      for (let i = 0; own === weight && i < 1 << (weight - 1); i++) {
        table.symbols.push(symbol);
        table.bits.push(log + 1 - weight);
      }
    });
  }
  return table;
}

function decodeHuffman(table: Table, bytes: Uint8Array, out: Uint8Array): void {
  const stream = new BackwardBits(bytes);
  for (let i = 0; i < out.length; i++) {
    const code = stream.peek(table.log);
    out[i] = table.symbols[code];
    stream.remaining -= table.bits[code];
  }
  check(stream.remaining === 0, "literals");
}

const repeated = (value: number, n: number) => new Array<number>(n).fill(value);

/** Describes a field of a sequence. Each code covers 2^extraBits values, counting from first. */
function field(
  maxLog: number,
  first: number,
  extraBits: number[],
  log: number,
  defaults: number[],
) {
  let next = first;
  const baselines = extraBits.map((bits) => (next += 2 ** bits) - 2 ** bits);
  return { maxLog, extraBits, baselines, log, defaults };
}

/** Literal lengths, offsets and match lengths, with their predefined distributions. */
// prettier-ignore
const FIELDS = [
  field(9, 0, [...repeated(0, 16), 1, 1, 1, 1, 2, 2, 3, 3, 4, 6, 7, 8, 9, 10, 11, 12, 13, 14, 15, 16],
    6, [4, 3, ...repeated(2, 11), 1, 1, 1, ...repeated(2, 9), 3, 2, ...repeated(1, 5), -1, -1, -1, -1]),
  field(8, 1, Array.from({ length: 29 }, (_, code) => code),
    5, [...repeated(1, 6), 2, 2, 2, ...repeated(1, 15), ...repeated(-1, 5)]),
  field(9, 3, [...repeated(0, 32), 1, 1, 1, 1, 2, 2, 3, 3, 4, 4, 5, 7, 8, 9, 10, 11, 12, 13, 14, 15, 16],
    6, [1, 4, 3, ...repeated(2, 6), ...repeated(1, 37), ...repeated(-1, 7)]),
];

/** Holds the state that the blocks of a frame share. */
class BlockDecoder {
  readonly out: Uint8Array;
  length = 0;
  private readonly window: number;
  /** The length beyond which the current block may not write. */
  private limit = 0;
  private huffman?: Table;
  private tables: Table[] = [];
  private readonly offsets = [1, 4, 8];

  constructor(size: number, window: number) {
    this.out = new Uint8Array(size);
    this.window = window;
  }

  /** Decodes a block, and reports whether it is the last. */
  block(reader: Reader): boolean {
    const head = littleEndian(reader, 3);
    const [type, size, maxSize] = [(head >> 1) & 3, head >> 3, Math.min(this.window, MAX_BLOCK)];
    check(type < 3 && size <= maxSize, "blocks");
    this.limit = Math.min(this.length + maxSize, this.out.length);
    if (type === 0) this.append(reader.take(size));
    else if (type === 1) this.append(new Uint8Array(size).fill(reader.u8()));
    else {
      const block = new Reader(reader.take(size));
      this.append(this.sequences(block, this.literals(block)));
    }
    return (head & 1) === 1;
  }

  private append(bytes: Uint8Array): void {
    check(this.length + bytes.length <= this.limit, "sizes");
    this.out.set(bytes, this.length);
    this.length += bytes.length;
  }

  private literals(reader: Reader): Uint8Array {
    const head = reader.u8();
    const [type, format] = [head & 3, (head >> 2) & 3];
    if (type < 2) {
      const size =
        format & 1 ? (head >> 4) + 16 * littleEndian(reader, (format + 1) / 2) : head >> 3;
      return type === 0 ? reader.take(size) : new Uint8Array(size).fill(reader.u8());
    }
    const sizes = (head >> 4) + 16 * littleEndian(reader, Math.max(format + 1, 2));
    const modulus = 2 ** [10, 10, 14, 18][format];
    const literals = new Uint8Array(sizes % modulus);
    const part = new Reader(reader.take(Math.floor(sizes / modulus)));
    if (type === 2) this.huffman = readHuffman(part);
    const table = this.huffman;
    check(table !== undefined && literals.length >= (format === 0 ? 1 : 6), "literals");
    const lengths = part.repeat(format === 0 ? 0 : 3, () => littleEndian(part, 2));
    const share = (literals.length + 3) >> 2;
    lengths.forEach((length, i) => {
      decodeHuffman(table, part.take(length), literals.subarray(i * share, (i + 1) * share));
    });
    decodeHuffman(table, part.take(part.remaining), literals.subarray(lengths.length * share));
    return literals;
  }

  private readTables(reader: Reader): Table[] {
    const modes = reader.u8();
    check((modes & 3) === 0, "modes");
    return FIELDS.map(({ maxLog, extraBits, log, defaults }, i): Table => {
      const mode = (modes >> (6 - 2 * i)) & 3;
      if (mode === 0) return buildFse(log, defaults);
      if (mode === 2) return readFse(reader, maxLog, extraBits.length - 1);
      const table =
        mode === 1 ? { log: 0, symbols: [reader.u8()], bits: [0], bases: [0] } : this.tables.at(i);
      check(table !== undefined && table.symbols[0] < extraBits.length, "modes");
      return table;
    });
  }

  /** Executes the sequences of a block, and returns the literals that they leave. */
  private sequences(reader: Reader, literals: Uint8Array): Uint8Array {
    let count = reader.u8();
    if (count === 0) {
      reader.end();
      return literals;
    }
    if (count === 255) count = littleEndian(reader, 2) + 0x7f00;
    else if (count >= 128) count = (count - 128) * 256 + reader.u8();
    check(count > 0, "sequences");
    const tables = (this.tables = this.readTables(reader));
    const stream = new BackwardBits(reader.take(reader.remaining));
    const states = tables.map(({ log }) => stream.read(log));
    const value = (i: number) => {
      const code = tables[i].symbols[states[i]];
      return FIELDS[i].baselines[code] + stream.read(FIELDS[i].extraBits[code]);
    };
    const source = new Reader(literals);
    while (count-- > 0) {
      const [offset, matchLength, literalLength] = [value(1), value(2), value(0)];
      this.append(source.take(literalLength));
      this.copy(this.resolve(offset, literalLength), matchLength);
      for (const i of count > 0 ? [0, 2, 1] : []) {
        states[i] = tables[i].bases[states[i]] + stream.read(tables[i].bits[states[i]]);
      }
    }
    check(stream.remaining === 0, "sequences");
    return source.take(source.remaining);
  }

  /** Returns the distance that an offset value stands for, and updates the repeat offsets. */
  private resolve(value: number, literalLength: number): number {
    const recent = this.offsets;
    const index = value > 3 ? 3 : value - Number(literalLength > 0);
    const offset = value > 3 ? value - 3 : index === 3 ? recent[0] - 1 : recent[index];
    for (let i = Math.min(index, 2); i > 0; i--) recent[i] = recent[i - 1];
    return (recent[0] = offset);
  }

  private copy(offset: number, length: number): void {
    const end = this.length + length;
    check(
      offset >= 1 && offset <= Math.min(this.window, this.length) && end <= this.limit,
      "matches",
    );
    for (let i = this.length; i < end; i++) this.out[i] = this.out[i - offset];
    this.length = end;
  }
}

export function isFrame(bytes: Uint8Array): boolean {
  return MAGIC.every((byte, i) => bytes[i] === byte);
}

function readFrameHeader(reader: Reader): { size: number; window: number } {
  check(isFrame(reader.take(4)), "magic bytes");
  const descriptor = reader.u8();
  const [sizeFlag, singleSegment] = [descriptor >> 6, (descriptor & 0x20) !== 0];
  check((descriptor & 0x1f) === 0 && (singleSegment || sizeFlag > 0), "flags");
  const code = singleSegment ? 0 : reader.u8();
  const size = littleEndian(reader, 1 << sizeFlag) + (sizeFlag === 1 ? 256 : 0);
  const window = singleSegment ? size : 2 ** (7 + (code >> 3)) * (8 + (code & 7));
  check(size >= 1 && Math.max(size, window) <= MAX_CONTENT, "sizes");
  return { size, window };
}

/** Returns the size that a frame declares for its content. */
export function contentSize(frame: Uint8Array): number {
  return readFrameHeader(new Reader(frame)).size;
}

export function decompress(frame: Uint8Array): Uint8Array {
  const reader = new Reader(frame);
  const { size, window } = readFrameHeader(reader);
  const decoder = new BlockDecoder(size, window);
  for (let blocks = 1; !decoder.block(reader); blocks++) check(blocks < 2 + (size >> 10), "blocks");
  reader.end();
  check(decoder.length === size, "sizes");
  return decoder.out;
}

// SQL types: docs/spec/plans.md#types.
import type { Reader } from "./bytes.js";
import { UnsupportedError, wellFormed } from "./errors.js";

/** The kinds of values, with the numbers that encodings use. */
export const Kind = {
  Boolean: 1,
  Smallint: 2,
  Integer: 3,
  Bigint: 4,
  Numeric: 5,
  Real: 6,
  Double: 7,
  Text: 8,
  Bytea: 9,
  Date: 10,
  Time: 11,
  Timestamp: 12,
  Timestamptz: 13,
  Interval: 14,
  Uuid: 15,
  Jsonb: 16,
  Array: 17,
} as const;

export interface Type {
  readonly kind: number;
  /** The length, precision or subtype, or 0. An array has the modifier of its elements. */
  readonly modifier: number;
  /** The kind of an array's elements. */
  readonly element?: number;
}

const NAMES = (
  ",boolean,smallint,integer,bigint,numeric,real,double precision,text,bytea,date," +
  "time without time zone,timestamp without time zone,timestamp with time zone,interval,uuid,jsonb"
).split(",");

/** The types that are stored as text, from the modifier TEXT_BACKED on. */
const TEXT_BACKED_NAMES =
  "inet,cidr,macaddr,point,lseg,path,box,polygon,line,circle,bit varying,time with time zone".split(
    ",",
  );

/** The ranges and then the multiranges, from the kind FIRST_RANGE on. Their values are strings. */
const RANGE_NAMES = ["range", "multirange"].flatMap((suffix) =>
  ["int4", "int8", "num", "date", "ts", "tstz"].map((prefix) => prefix + suffix),
);
const FIRST_RANGE = 19;

const RECORD = 18;
/** Added to a kind whose numeric modifier does not fit in two bytes. */
const WIDE_MODIFIER = 0x80;
const DOMAIN_MARKS = [0x80, 0x81];

const CHAR = 0x4000;
const JSON_TEXT = 0x8000;
const TEXT_BACKED = 0xff00;
/** A char without a length. Only results have this type, and they include their trailing spaces. */
const BPCHAR = 0xff3f;
const COLLATE_C = 0xff40;
const VARBIT = 0xff7e;
const MAX_VARBIT = 128;

/** The digits of a narrow numeric, the only kind before protocol version 4. */
export const MAX_PRECISION = 38;
/** The digits of any numeric, on each side of the point. */
export const MAX_NUMERIC_DIGITS = 4000;
const MAX_DECLARED_PRECISION = 1000;

function packNumeric(precision: number, scale: number): number {
  const narrow = precision <= MAX_PRECISION && scale >= 0 && scale <= precision;
  return narrow ? precision * 256 + scale : (precision << 16) | (scale & 0xffff);
}

/** Returns the p and s of numeric(p,s), which are 0 without a modifier. */
export function numericModifier({ modifier }: Type): [precision: number, scale: number] {
  if (modifier <= 0xffff) return [modifier >> 8, modifier & 0xff];
  return [modifier >> 16, (modifier << 16) >> 16];
}

/** Reports whether the type is a range or a multirange. */
export function isRange({ kind }: Type): boolean {
  return kind >= FIRST_RANGE && kind < FIRST_RANGE + RANGE_NAMES.length;
}

export function elementType(array: Type): Type {
  return { kind: array.element ?? 0, modifier: array.modifier };
}

export function isJsonText(type: Type): boolean {
  return type.kind === Kind.Text && type.modifier === JSON_TEXT;
}

export function isEnum(type: Type): boolean {
  return type.kind === Kind.Text && type.modifier > JSON_TEXT && type.modifier < TEXT_BACKED;
}

/** Reports whether values are stored in a normalised text form, as those of inet are. */
export function isTextBacked(type: Type): boolean {
  const { kind, modifier } = type;
  return kind === Kind.Text && modifier >= TEXT_BACKED && ![BPCHAR, COLLATE_C].includes(modifier);
}

/** Reports whether the type is char(n), whose values are stored without trailing spaces. */
export function isPadded(type: Type): boolean {
  return type.kind === Kind.Text && type.modifier > CHAR && type.modifier < JSON_TEXT;
}

/** Returns the n of varchar(n) or char(n), and otherwise 0. */
export function maxLength(type: Type): number {
  return type.kind === Kind.Text && type.modifier < JSON_TEXT ? type.modifier % CHAR : 0;
}

/** Returns the name that PostgreSQL's format_type gives the type. That of an enum is text. */
export function typeName(type: Type): string {
  const { kind, modifier } = type;
  if (kind === Kind.Array) return `${typeName(elementType(type))}[]`;
  if (isRange(type)) return RANGE_NAMES[kind - FIRST_RANGE];
  if (modifier === 0) return NAMES[kind];
  if (kind === Kind.Numeric) return `numeric(${numericModifier(type).join()})`;
  if (kind !== Kind.Text) return NAMES[kind].replace(/^\w+/, `$&(${modifier - 1})`);
  if (modifier === CHAR) return "character varying";
  if (modifier === BPCHAR) return "bpchar";
  if (modifier < JSON_TEXT)
    return `character${isPadded(type) ? "" : " varying"}(${maxLength(type)})`;
  if (modifier > VARBIT) return `bit varying(${modifier - VARBIT})`;
  if (isTextBacked(type)) return TEXT_BACKED_NAMES[modifier - TEXT_BACKED];
  return isJsonText(type) ? "json" : "text";
}

/** The inverse of typeName. */
export function parseType(name: string): Type {
  if (name.endsWith("[]")) {
    const { kind, modifier } = parseType(name.slice(0, -2));
    return checked({ kind: Kind.Array, modifier, element: kind });
  }
  const [given = "", first, second] = /\((\d{1,5})(?:,(-?\d{1,4}))?\)/.exec(name) ?? [];
  const stem = name.replace(given, "");
  const n = Number(first ?? 0);
  let type: Type = { kind: Kind.Text, modifier: 0 };
  if (stem === "json") type = { ...type, modifier: JSON_TEXT };
  else if (stem === "bpchar") type = { ...type, modifier: BPCHAR };
  else if (stem === "character") type = { ...type, modifier: CHAR + n };
  else if (stem === "character varying") type = { ...type, modifier: n || CHAR };
  else if (stem === "bit varying" && given) type = { ...type, modifier: VARBIT + n };
  else if (TEXT_BACKED_NAMES.includes(stem)) {
    type = { ...type, modifier: TEXT_BACKED + TEXT_BACKED_NAMES.indexOf(stem) };
  } else if (stem === "numeric") {
    type = { kind: Kind.Numeric, modifier: packNumeric(n, Number(second ?? 0)) };
  } else if (RANGE_NAMES.includes(stem)) {
    type = { kind: FIRST_RANGE + RANGE_NAMES.indexOf(stem), modifier: 0 };
  } else type = { kind: NAMES.indexOf(stem), modifier: given ? n + 1 : 0 };
  if (!isKnown(type) || typeName(type) !== name) {
    throw new UnsupportedError(`type ${JSON.stringify(name)} is unknown`);
  }
  return type;
}

function isKnown(type: Type): boolean {
  const { kind, modifier } = type;
  switch (kind) {
    case Kind.Array:
      return type.element !== Kind.Array && isKnown(elementType(type));
    case Kind.Numeric: {
      const [precision, scale] = numericModifier(type);
      const valid = Math.max(precision, Math.abs(scale)) <= MAX_DECLARED_PRECISION;
      return valid && modifier >= 0 && modifier === packNumeric(precision, scale);
    }
    case Kind.Time:
    case Kind.Timestamp:
    case Kind.Timestamptz:
    case Kind.Interval:
      return modifier <= 6;
    case Kind.Text:
      return (
        modifier < TEXT_BACKED + TEXT_BACKED_NAMES.length ||
        modifier === BPCHAR ||
        modifier === COLLATE_C ||
        (modifier > VARBIT && modifier <= VARBIT + MAX_VARBIT)
      );
    default:
      return ((kind >= Kind.Boolean && kind < Kind.Array) || isRange(type)) && modifier === 0;
  }
}

function checked(type: Type): Type {
  if (isKnown(type)) return type;
  throw new UnsupportedError(
    `the type of kind ${type.kind}, modifier ${type.modifier}, is unknown`,
  );
}

/** Reads the type of a column. */
export function readType(reader: Reader): Type {
  let kind = reader.u8();
  if (DOMAIN_MARKS.includes(kind)) {
    reader.u32(); // values of a domain are those of its base type, which follows
    kind = reader.u8();
  }
  const wide = kind >= WIDE_MODIFIER;
  const modifier = wide ? reader.u32() : reader.u16();
  if (wide) kind -= WIDE_MODIFIER;
  wellFormed(wide === modifier > 0xffff, "the modifier of a type is not canonical");
  const element = kind === Kind.Array ? reader.u8() : undefined;
  if (kind === RECORD || element === RECORD) {
    throw new UnsupportedError("relations with a column of a composite type are not supported");
  }
  return checked(element === undefined ? { kind, modifier } : { kind, modifier, element });
}

// Dates, times and intervals with the range and the microsecond precision that Date lacks. Their
// texts are PostgreSQL's, with DateStyle ISO in the time zone UTC.
import { ValueError } from "./errors.js";

export const DAY = 86_400_000_000n;
export const MIN_DATE = -2_440_588n;
export const MAX_DATE = 2_145_042_905n;
export const MIN_TIMESTAMP = MIN_DATE * DAY;
export const MAX_TIMESTAMP = BigInt(daysOf(294_247, 1, 1)) * DAY - 1n;

/** Howard Hinnant's days_from_civil. The year 0 is 1 BC. */
function daysOf(year: number, month: number, day: number): number {
  const y = month <= 2 ? year - 1 : year;
  const era = Math.floor(y / 400);
  const yearOfEra = y - era * 400;
  const dayOfYear = Math.floor((153 * ((month + 9) % 12) + 2) / 5) + day - 1;
  const leapDays = Math.floor(yearOfEra / 4) - Math.floor(yearOfEra / 100);
  return era * 146_097 + yearOfEra * 365 + leapDays + dayOfYear - 719_468;
}

/** Returns year, month and day. The calendar repeats every 400 years, which Date can cover. */
function civil(days: number): [number, number, number] {
  const eras = Math.floor(days / 146_097);
  const date = new Date((days - eras * 146_097) * 86_400_000);
  return [date.getUTCFullYear() + 400 * eras, date.getUTCMonth() + 1, date.getUTCDate()];
}

const pad = (n: number | bigint, width = 2) => String(n).padStart(width, "0");

function floorDivide(a: bigint, b: bigint): bigint {
  return a / b - (a % b < 0n ? 1n : 0n);
}

function formatDate(days: number, time = ""): string {
  const [year, month, day] = civil(days);
  const era = year > 0 ? "" : " BC";
  return `${pad(year > 0 ? year : 1 - year, 4)}-${pad(month)}-${pad(day)}${time}${era}`;
}

function formatClock(micros: bigint): string {
  const seconds = micros / 1_000_000n;
  const fraction = `.${pad(micros % 1_000_000n, 6)}`.replace(/\.?0*$/, "");
  return `${pad(seconds / 3600n)}:${pad((seconds / 60n) % 60n)}:${pad(seconds % 60n)}${fraction}`;
}

function invalid(text: string, example: string): ValueError {
  const quoted = JSON.stringify(text.slice(0, 100));
  return new ValueError("22007", `${quoted} is not a valid date, time or interval`, {
    hint: `Write it like ${example}.`,
  });
}

function parseClock(text: string): bigint | undefined {
  const match = /^(\d{1,12}):([0-5]\d)(?::([0-5]\d)(?:\.(\d{1,6})0*)?)?$/.exec(text);
  if (!match) return undefined;
  const [, hours, minutes, seconds = "0", fraction = ""] = match;
  const whole = (BigInt(hours) * 60n + BigInt(minutes)) * 60n + BigInt(seconds);
  return whole * 1_000_000n + BigInt(fraction.padEnd(6, "0"));
}

/** Returns the days of a text that begins with a date, and what lies between that and its era. */
function parseDate(text: string): [number, string] | undefined {
  const match = /^(\d{4,7})-(\d\d)-(\d\d)(.*?)( BC)?$/.exec(text);
  if (!match || Number(match[1]) === 0) return undefined;
  const [year, month, day] = match.slice(1, 4).map(Number);
  const days = daysOf(match[5] ? 1 - year : year, month, day);
  const [, actualMonth, actualDay] = civil(days);
  return actualMonth === month && actualDay === day ? [days, match[4]] : undefined;
}

const signOf = (n: bigint) => (n < 0n ? -1 : Number(n > 0n));

/** The conversions that dates, times and intervals share. */
abstract class TimeValue {
  abstract toString(): string;

  toJSON(): string {
    return this.toString();
  }

  /**
   * Gives concatenation the text, and refuses <, > and arithmetic. No primitive would compare
   * correctly both with a Date and with a string.
   */
  [Symbol.toPrimitive](hint: string): string {
    if (hint !== "number") return this.toString();
    throw new TypeError(`${this.toString()} is not a number: use compare() instead of < and >`);
  }
}

/** A value of the type date. */
export class CalendarDate extends TimeValue {
  /** Days since 1970-01-01. The numbers just outside the range stand for the infinities. */
  readonly days: number;

  constructor(days: number) {
    super();
    this.days = days;
  }

  static parse(text: string): CalendarDate {
    if (text === "infinity") return new CalendarDate(Number(MAX_DATE) + 1);
    if (text === "-infinity") return new CalendarDate(Number(MIN_DATE) - 1);
    const date = parseDate(text);
    if (date?.[1] !== "") throw invalid(text, "2026-03-01");
    if (date[0] < MIN_DATE || date[0] > MAX_DATE)
      throw new ValueError("22008", "date out of range");
    return new CalendarDate(date[0]);
  }

  /** Returns the start of the day in UTC. */
  toDate(): Date {
    return new Date(this.days * 86_400_000);
  }

  toString(): string {
    if (this.days < MIN_DATE) return "-infinity";
    return this.days > MAX_DATE ? "infinity" : formatDate(this.days);
  }

  /** Returns -1, 0 or 1 if this date is before, equal to or after the other. */
  compare(other: CalendarDate): number {
    return signOf(BigInt(this.days - other.days));
  }
}

/** A value of the type time. */
export class Time extends TimeValue {
  /** Microseconds since midnight. */
  readonly micros: bigint;

  constructor(micros: bigint) {
    super();
    this.micros = micros;
  }

  static parse(text: string): Time {
    const micros = parseClock(text);
    if (micros === undefined || micros > DAY) throw invalid(text, "13:45:00.25");
    return new Time(micros);
  }

  toString(): string {
    return formatClock(this.micros);
  }

  /** Returns -1, 0 or 1 if this time is before, equal to or after the other. */
  compare(other: Time): number {
    return signOf(this.micros - other.micros);
  }
}

/** A value of the type timestamptz or timestamp. */
export class Timestamp extends TimeValue {
  /** Microseconds since 1970 UTC. The numbers just outside the range stand for the infinities. */
  readonly micros: bigint;
  /** False for a timestamp without time zone, whose micros count as if it were in UTC. */
  readonly withZone: boolean;

  constructor(micros: bigint, withZone = true) {
    super();
    this.micros = micros;
    this.withZone = withZone;
  }

  static fromDate(date: Date, withZone = true): Timestamp {
    if (Number.isNaN(date.getTime())) throw new ValueError("22007", "the Date is invalid");
    return Timestamp.finite(BigInt(date.getTime()) * 1000n, withZone);
  }

  /** Parses ISO 8601 or PostgreSQL's output. A text without an offset is in UTC. */
  static parse(text: string, withZone = true): Timestamp {
    if (text === "infinity") return new Timestamp(MAX_TIMESTAMP + 1n, withZone);
    if (text === "-infinity") return new Timestamp(MIN_TIMESTAMP - 1n, withZone);
    const date = parseDate(text);
    const match =
      date &&
      /^(?:[ T]([\d:.]+)(Z|([+-])(0\d|1[0-5])(?::?([0-5]\d))?(?::(\d\d))?)?)?$/.exec(date[1]);
    const [, clock = "00:00", zone, sign, hours = "00", minutes = "00", seconds = "00"] =
      match ?? [];
    const time = parseClock(clock);
    const offset = parseClock(`${hours}:${minutes}:${seconds}`);
    if (!match || time === undefined || time > DAY || offset === undefined || (zone && !withZone)) {
      throw invalid(text, `2026-03-01 13:45:00.25${withZone ? "+01" : ""}`);
    }
    const local = BigInt(date[0]) * DAY + time;
    return Timestamp.finite(sign === "-" ? local + offset : local - offset, withZone);
  }

  private static finite(micros: bigint, withZone: boolean): Timestamp {
    if (micros >= MIN_TIMESTAMP && micros <= MAX_TIMESTAMP) return new Timestamp(micros, withZone);
    throw new ValueError("22008", "timestamp out of range");
  }

  /** Rounds down to a millisecond. The Date is invalid for the infinities and beyond its range. */
  toDate(): Date {
    return new Date(this.micros < MIN_TIMESTAMP ? NaN : Number(floorDivide(this.micros, 1000n)));
  }

  toString(): string {
    if (this.micros < MIN_TIMESTAMP) return "-infinity";
    if (this.micros > MAX_TIMESTAMP) return "infinity";
    const days = floorDivide(this.micros, DAY);
    const clock = formatClock(this.micros - days * DAY);
    return formatDate(Number(days), ` ${clock}${this.withZone ? "+00" : ""}`);
  }

  /** Returns -1, 0 or 1 if this timestamp is before, equal to or after the other. */
  compare(other: Timestamp | Date): number {
    const { micros } = other instanceof Date ? Timestamp.fromDate(other) : other;
    return signOf(this.micros - micros);
  }
}

/** The months, days and microseconds in each unit of an interval. */
const UNITS = new Map<string, readonly [number, number, bigint]>([
  ["year", [12, 0, 0n]],
  ["month", [1, 0, 0n]],
  ["mon", [1, 0, 0n]],
  ["week", [0, 7, 0n]],
  ["day", [0, 1, 0n]],
  ["hour", [0, 0, 3_600_000_000n]],
  ["minute", [0, 0, 60_000_000n]],
  ["second", [0, 0, 1_000_000n]],
]);

/** A value of the type interval. */
export class Interval extends TimeValue {
  readonly months: number;
  readonly days: number;
  readonly micros: bigint;

  constructor(months: number, days: number, micros: bigint) {
    super();
    this.months = months;
    this.days = days;
    this.micros = micros;
  }

  /** Parses whole numbers of units, optionally followed by a time: "1 year -3 days +04:05:06". */
  static parse(text: string): Interval {
    const words = text.split(" ");
    const last = words.length % 2 === 1 ? (words.pop() ?? "") : "0:00";
    const clock = parseClock(last.replace(/^[+-]/, ""));
    if (clock === undefined) throw invalid(text, "1 mon 2 days 03:04:05");
    let [months, days, micros] = [0, 0, last.startsWith("-") ? -clock : clock];
    for (let i = 0; i < words.length; i += 2) {
      const unit = UNITS.get(words[i + 1].replace(/s$/, ""));
      if (!unit || !/^[+-]?\d{1,14}$/.test(words[i])) throw invalid(text, "1 mon 2 days 03:04:05");
      months += Number(words[i]) * unit[0];
      days += Number(words[i]) * unit[1];
      micros += BigInt(words[i]) * unit[2];
    }
    return new Interval(months, days, micros);
  }

  toString(): string {
    const parts: string[] = [];
    let afterNegative = false;
    const fields = { year: Math.trunc(this.months / 12), mon: this.months % 12, day: this.days };
    for (const [unit, n] of Object.entries(fields)) {
      if (n === 0) continue;
      parts.push(`${afterNegative && n > 0 ? "+" : ""}${n} ${unit}${n === 1 ? "" : "s"}`);
      afterNegative = n < 0;
    }
    if (this.micros < 0n) parts.push(`-${formatClock(-this.micros)}`);
    else if (this.micros > 0n || parts.length === 0) {
      parts.push((afterNegative ? "+" : "") + formatClock(this.micros));
    }
    return parts.join(" ");
  }

  /** Returns -1, 0 or 1 as this is shorter, equal or longer. As in SQL, a month has 30 days. */
  compare(other: Interval): number {
    const days = 30 * (this.months - other.months) + this.days - other.days;
    return signOf(BigInt(days) * DAY + this.micros - other.micros);
  }
}

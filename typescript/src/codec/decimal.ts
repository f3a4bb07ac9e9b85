import { ValueError } from "./errors.js";

/** Bounds the digits that an exponent can demand. */
const MAX_EXPONENT = 4000;

/** An exact decimal number, coefficient / 10^scale. As in PostgreSQL, 1.50 keeps its last zero. */
export class Decimal {
  readonly coefficient: bigint;
  /** The number of digits after the decimal point. */
  readonly scale: number;

  constructor(coefficient: bigint, scale = 0) {
    if (typeof coefficient !== "bigint" || !Number.isInteger(scale) || scale < 0) {
      throw new ValueError("22023", "a Decimal needs a bigint and a scale of at least 0");
    }
    this.coefficient = coefficient;
    this.scale = scale;
  }

  /** Parses a text such as "-12.50" or "1e-3". */
  static parse(text: string): Decimal {
    const [, sign, whole, fraction = "", exponent = "0"] =
      /^([+-]?)(\d*)(?:\.(\d*))?(?:e([+-]?\d+))?$/i.exec(text) ?? [];
    if (!whole && !fraction) {
      throw new ValueError("22P02", `${JSON.stringify(text.slice(0, 100))} is not a number`);
    }
    if (Math.abs(Number(exponent)) > MAX_EXPONENT) {
      throw new ValueError("22003", `the exponent of a number exceeds ${MAX_EXPONENT}`);
    }
    const scale = fraction.length - Number(exponent);
    const digits = sign + whole + fraction + "0".repeat(Math.max(-scale, 0));
    return new Decimal(BigInt(digits), Math.max(scale, 0));
  }

  /** The digits of the coefficient, without a sign. */
  get digits(): string {
    return String(this.coefficient < 0n ? -this.coefficient : this.coefficient);
  }

  /** Returns the same number with another scale, or undefined if that would round it. */
  withScale(scale: number): Decimal | undefined {
    if (scale === this.scale) return this;
    const factor = 10n ** BigInt(Math.abs(scale - this.scale));
    if (scale > this.scale) return new Decimal(this.coefficient * factor, scale);
    if (this.coefficient % factor !== 0n) return undefined;
    return new Decimal(this.coefficient / factor, scale);
  }

  /** Returns the same number without trailing zeros after the decimal point. */
  normalize(): Decimal {
    const { digits } = this;
    let zeros = digits === "0" ? this.scale : 0;
    while (zeros < this.scale && digits[digits.length - 1 - zeros] === "0") zeros++;
    return this.withScale(this.scale - zeros) ?? this;
  }

  /** Returns -1, 0 or 1 if this number is less than, equal to or greater than the other. */
  compare(other: Decimal): number {
    const a = this.coefficient * 10n ** BigInt(other.scale);
    const b = other.coefficient * 10n ** BigInt(this.scale);
    return a < b ? -1 : Number(a > b);
  }

  /** Returns the nearest floating-point number. */
  toNumber(): number {
    return Number(this.toString());
  }

  toString(): string {
    const digits = this.digits.padStart(this.scale + 1, "0");
    const point = digits.length - this.scale;
    const fraction = this.scale > 0 ? `.${digits.slice(point)}` : "";
    return (this.coefficient < 0n ? "-" : "") + digits.slice(0, point) + fraction;
  }

  toJSON(): string {
    return this.toString();
  }

  /**
   * Gives <, >, arithmetic and Number() the nearest number, and concatenation the text. Rounding
   * preserves order except for ties, so it throws if this value would tie with a different one: with
   * an integer, which a bigint may be, or with the Decimal that was converted just before, which is
   * the left operand of a comparison.
   */
  [Symbol.toPrimitive](hint: string): string | number {
    if (hint !== "number") return this.toString();
    const n = this.toNumber();
    const left = lastConverted;
    lastConverted = { exact: this, rounded: n };
    if (
      (left?.rounded === n && left.exact.compare(this) !== 0) ||
      (Number.isInteger(n) && Decimal.parse(BigInt(n).toString()).compare(this) !== 0)
    ) {
      lastConverted = undefined;
      throw new TypeError(
        `a number cannot tell ${this.toString()} from a close value: use compare(), or toNumber() to round it`,
      );
    }
    return n;
  }
}

let lastConverted: { exact: Decimal; rounded: number } | undefined;

// Exact arithmetic on numbers in PostgreSQL's text format. A JavaScript number has only 15 reliable digits, so
// values never pass through one on their way to text.

const FINITE = /^(-?\d+)(?:\.(\d+))?(?:e([+-]?\d+))?$/;

/**
 * @param {string} text
 * @returns {{units: bigint, scale: number} | null} the value units / 10^scale, or null for NaN and infinities
 */
function parse(text) {
  const [, whole, fraction = "", exponent = "0"] = FINITE.exec(text) ?? [];
  if (whole === undefined) return null;
  const units = BigInt(whole + fraction), scale = fraction.length - Number(exponent);
  return scale < 0 ? { units: units * 10n ** BigInt(-scale), scale: 0 } : { units, scale };
}

/**
 * Adds two numbers. As in SQL, the result has the larger of their scales.
 * @param {string} a
 * @param {string} b
 * @returns {string}
 */
export function add(a, b) {
  const x = parse(a), y = parse(b);
  if (!x || !y) return String((x ? 0 : Number(a)) + (y ? 0 : Number(b)));
  const scale = Math.max(x.scale, y.scale);
  const units = x.units * 10n ** BigInt(scale - x.scale) + y.units * 10n ** BigInt(scale - y.scale);
  const digits = String(units < 0n ? -units : units).padStart(scale + 1, "0");
  return (units < 0n ? "-" : "") + (scale ? `${digits.slice(0, -scale)}.${digits.slice(-scale)}` : digits);
}

/** @type {(a: string, b: string) => string} */
export const subtract = (a, b) => add(a, b.startsWith("-") ? b.slice(1) : `-${b}`);

/**
 * Compares two numbers. As in SQL, NaN is greater than any other.
 * @param {string} a
 * @param {string} b
 * @returns {number} negative, zero or positive
 */
export function compare(a, b) {
  if (a === b) return 0;
  if (a === "NaN" || b === "NaN") return a === "NaN" ? 1 : -1;
  const difference = subtract(a, b);
  return difference.startsWith("-") ? -1 : Number(/[1-9I]/.test(difference));
}

/**
 * Splits a number with ten or more decimals, such as an average, after four of them. A number below 1 keeps four
 * significant digits.
 * @type {(text: string) => [string, string]} the digits to show, and the rest
 */
export const abridged = (text) => (/\.\d{10,}$/.test(text)
  ? /^(-?0\.0*[1-9]\d{0,3}|.*\.\d{4})(\d*)$/.exec(text).slice(1) : [text, ""]);

/**
 * Separates the thousands of a number with commas, and keeps all of its digits.
 * @type {(text: string) => string}
 */
export const grouped = (text) => text.replace(/\d+/, (whole) => {
  const first = whole.length % 3 || 3;
  return whole.slice(0, first) + whole.slice(first).replace(/\d{3}/g, ",$&");
});

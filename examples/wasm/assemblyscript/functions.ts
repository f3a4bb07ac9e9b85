// Functions for Weir in AssemblyScript. docs/spec/wasm.md describes the calling convention.

@external("weir", "fail")
declare function weirFail(sqlstate: usize, message: usize, length: i32): void;

function fail(sqlstate: string, message: string): void {
  const text = String.UTF8.encode(message);
  weirFail(changetype<usize>(String.UTF8.encode(sqlstate)), changetype<usize>(text), text.byteLength);
}

// Weir calls this for the memory in which it passes arguments and sums. It resets the memory after
// each call, so the stub runtime, which never frees, is enough.
export function weir_alloc(size: usize): usize {
  return heap.alloc(size);
}

const NULL: u64 = u64.MAX_VALUE;

function returned(text: string): u64 {
  const bytes = String.UTF8.encode(text);
  return (u64(changetype<usize>(bytes)) << 32) | u64(bytes.byteLength);
}

// luhn(bigint) RETURNS boolean STRICT: whether a card number has the right check digit.
export function luhn(number: i64): bool {
  if (number < 0) fail("22023", "card number is negative");
  let sum: i64 = 0;
  for (let factor: i64 = 1; number > 0; number /= 10) {
    const digit = (number % 10) * factor;
    sum += digit > 9 ? digit - 9 : digit;
    factor = 3 - factor;
  }
  return sum % 10 == 0;
}

function isAlphanumeric(c: i32): bool {
  return (c >= 0x30 && c <= 0x39) || ((c | 0x20) >= 0x61 && (c | 0x20) <= 0x7a);
}

// slug(text) RETURNS text STRICT: the ASCII words in lower case, joined by hyphens, or NULL.
export function slug(address: usize, length: usize): u64 {
  const text = String.UTF8.decodeUnsafe(address, length);
  const codes = new Array<i32>();
  for (let i = 0; i < text.length; i++) {
    const c = text.charCodeAt(i);
    if (!isAlphanumeric(c)) continue;
    if (codes.length > 0 && !isAlphanumeric(text.charCodeAt(i - 1))) codes.push(0x2d);
    codes.push(c | 0x20);
  }
  return codes.length == 0 ? NULL : returned(String.fromCharCodes(codes));
}

// vwap(price bigint, quantity integer) RETURNS double precision STRICT: the volume-weighted
// average price. Its two sums are the turnover and the volume.
export function vwap_sums(): i32 {
  return 2;
}

// AssemblyScript has no 128-bit integers, so a term is stored as two halves.
function storeTerm(address: usize, term: i64): void {
  store<i64>(address, term);
  store<i64>(address + 8, term >> 63);
}

function loadSum(address: usize): f64 {
  const low = load<i64>(address);
  return f64(load<i64>(address + 8) - (low >> 63)) * 18446744073709551616.0 + f64(low);
}

export function vwap_map(price: i64, quantity: i32, terms: usize): void {
  if (price != i64(i32(price))) fail("22003", "price is out of range");
  storeTerm(terms, price * quantity);
  storeTerm(terms + 16, quantity);
}

let noVolume = false;

export function vwap_final(sums: usize): f64 {
  const volume = loadSum(sums + 16);
  noVolume = volume == 0;
  return loadSum(sums) / volume;
}

export function vwap_final_is_null(): bool {
  return noVolume;
}

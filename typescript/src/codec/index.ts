// Weir's values and their canonical encodings, as docs/spec specifies them.
export {
  compare,
  concat,
  equal,
  fromHex,
  fromUtf8,
  Reader,
  toHex,
  toUtf8,
  Writer,
} from "./bytes.js";
export {
  type ColumnDefinition,
  decodeDefinition,
  decodeEntry,
  decodeIndex,
  decodeStatus,
  type Definition,
  type IndexDefinition,
  type RelationKind,
  type Status,
} from "./catalog.js";
export { formatValue, toValue } from "./convert.js";
export { Decimal } from "./decimal.js";
export { MalformedError, UnsupportedError, ValueError, WeirError } from "./errors.js";
export { Json, type JsonTree } from "./json.js";
export { decodeKey, encodeKey } from "./key.js";
export { decodePayload, encodePayload, Op, type Payload } from "./payload.js";
export { decodeRow, encodeRow } from "./row.js";
export { CalendarDate, Interval, Time, Timestamp } from "./time.js";
export { Kind, parseType, type Type, typeName } from "./types.js";
export { BoundedArray, type Value } from "./value.js";

// A verifier for headers, rows by key, key ranges and changes, written from docs/spec.
export type { ColumnDefinition, Definition, RelationKind, Status } from "../codec/catalog.js";
export { formatValue } from "../codec/convert.js";
export { Decimal } from "../codec/decimal.js";
export { UnsupportedError, ValueError, WeirError } from "../codec/errors.js";
export { Json } from "../codec/json.js";
export { CalendarDate, Interval, Time, Timestamp } from "../codec/time.js";
export { type Type, typeName } from "../codec/types.js";
export { BoundedArray, type Value } from "../codec/value.js";
export type { KeyConditions } from "./access.js";
export type { Failure, ModelUse, RelationName } from "./catalog.js";
export { NodeError, type Reason, VerificationError } from "./errors.js";
export {
  type FileOptions,
  type InputsOptions,
  type ProvenConsistency,
  type ProvenInputs,
  verifyConsistencyFile,
  verifyInputs,
} from "./file.js";
export type { Column, RelationInfo, Row } from "./rows.js";
export type { Fetch } from "./transport.js";
export type { Trust } from "./trust.js";
export * from "./verifier.js";

export type { Attested } from "./attested.js";
export type { ProvenCall } from "./call.js";
export { verifyCall } from "./call.js";
export type { JsonTree, Value } from "./codec/index.js";
export {
  BoundedArray,
  CalendarDate,
  Decimal,
  Interval,
  Json,
  Time,
  Timestamp,
} from "./codec/index.js";
export type {
  CallOptions,
  Connection,
  ConnectOptions,
  ProcedureOptions,
  ProveOptions,
  QueryOptions,
} from "./connection.js";
export { connect } from "./connection.js";
export type { Demand, Rule, Rules } from "./demand.js";
export {
  AuthorizationError,
  ConnectionError,
  DatabaseError,
  DataError,
  OutcomeUnknownError,
  WeirError,
  WriterConflictError,
} from "./errors.js";
export type { Change, ChangeBlock, FeedOptions } from "./feed.js";
export { Key, type SigningKey } from "./key.js";
export type { ProvenObject } from "./go-verifier.js";
export type { Proven, Result, VerifyOptions } from "./proof.js";
export { verifyProof } from "./proof.js";
export type { Column, Notice, Outcome, Row } from "./results.js";
export type { Identity } from "./transport.js";
export type { KeyRange } from "./trusted.js";
export type { Input } from "./values.js";
export { type ModelUse, type Trust, VerificationError } from "./verify/index.js";
export type { Receipt } from "./write/signer.js";
export type { InputRow } from "./write/target.js";
export type { Writer, WriteResult, WriterOptions } from "./write/writer.js";

export type { Notice, Outcome, ProvenCall } from "./call.js";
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
export type { KeyRange } from "./trusted.js";
export type { Column, Input, Row } from "./values.js";
export { type ModelUse, type Trust, VerificationError } from "./verify/index.js";
export type { Receipt } from "./write/signer.js";
export type { InputRow } from "./write/target.js";
export type { Writer, WriteResult, WriterOptions } from "./write/writer.js";

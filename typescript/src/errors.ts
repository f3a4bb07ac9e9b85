import { WeirError } from "./codec/index.js";
import type { Outcome } from "./results.js";

export { WeirError };

export interface ErrorDetails {
  hint?: string | undefined;
  detail?: string | undefined;
  context?: string | undefined;
  outcome?: Outcome | undefined;
  code?: number | undefined;
  status?: number | undefined;
  position?: number | undefined;
  cause?: unknown;
}

/** A query or a write has failed. Errors of SQL that no subclass covers have this class. */
export class DatabaseError extends WeirError {
  override name = "DatabaseError";
  /** The result code of a rejected transaction, as in docs/spec/envelope.md, or 0. */
  readonly code: number;
  /** The HTTP status, if the error is a node's response. */
  declare readonly status?: number;
  /** The character of the statement at which the error is, from 1. */
  declare readonly position?: number;
  declare readonly detail?: string;
  /** The routines and lines in which the error was raised. */
  declare readonly context?: string;
  /** If a block has rejected a call: its height, notices and proof. */
  declare readonly outcome?: Outcome;

  constructor(sqlstate: string, message: string, details: ErrorDetails = {}) {
    super(sqlstate, message, details);
    this.code = details.code ?? 0;
    if (details.status) this.status = details.status;
    if (details.position) this.position = details.position;
    if (details.detail) this.detail = details.detail;
    if (details.context) this.context = details.context;
    if (details.outcome) this.outcome = details.outcome;
  }
}

/** The node is unreachable, has stalled, or does not speak Weir's protocol. */
export class ConnectionError extends DatabaseError {
  override name = "ConnectionError";
}

/** A write was sent, but it is not known whether it was or will be applied. */
export class OutcomeUnknownError extends DatabaseError {
  override name = "OutcomeUnknownError";

  constructor(message: string, details?: ErrorDetails) {
    super("08007", message, details);
  }
}

/** The key or the token is not valid, or the role lacks a privilege. */
export class AuthorizationError extends DatabaseError {
  override name = "AuthorizationError";
}

/** A value does not fit its column, or a row violates a constraint. */
export class DataError extends DatabaseError {
  override name = "DataError";
}

/** Another writer with the same name has written to the relation. */
export class WriterConflictError extends DatabaseError {
  override name = "WriterConflictError";
}

/** The result codes to which the client reacts. */
export const Code = {
  badSignature: 4,
  expired: 11,
  validUntilTooFar: 12,
  nonceUsed: 13,
  alreadyRejected: 14,
  unknownRole: 15,
  writerNotGranted: 18,
  seqConflict: 22,
  seqGap: 24,
  previousMismatch: 26,
  badPayload: 28,
  poolFull: 40,
  waitingFull: 41,
  blockWork: 44,
  stamp: 53,
} as const;

/** Returns an error of the class that an SQLSTATE and a result code call for. */
export function classify(
  sqlstate: string,
  message: string,
  details: ErrorDetails = {},
): DatabaseError {
  const code = details.code ?? 0;
  if (code >= Code.seqConflict && code <= Code.previousMismatch) {
    const hint =
      "Use each name in one program at a time. Earlier batches remain, so repeating a write " +
      "of several batches duplicates them.";
    return new WriterConflictError(sqlstate, message, { ...details, hint });
  }
  if (code === Code.writerNotGranted) {
    const hint = "Pass one of the key's names in weir_keys.writers as the option name.";
    return new AuthorizationError(sqlstate, message, { ...details, hint });
  }
  if (/^(28|42501)/.test(sqlstate) || code === Code.unknownRole || code === Code.badSignature) {
    return new AuthorizationError(sqlstate, message, details);
  }
  if (code === Code.badPayload) {
    const hint = "Values of types such as inet must be written exactly as the node prints them.";
    return new DataError(sqlstate, message, { ...details, hint });
  }
  if (/^(2[23]|42804)/.test(sqlstate)) return new DataError(sqlstate, message, details);
  if (sqlstate === "08007") return new OutcomeUnknownError(message, details);
  if (/^08/.test(sqlstate) && !code) return new ConnectionError(sqlstate, message, details);
  return new DatabaseError(sqlstate, message, details);
}

/** Reports whether the same request may succeed later. */
export function isTransient(error: unknown): error is DatabaseError {
  if (!(error instanceof DatabaseError)) return false;
  return (
    (error instanceof ConnectionError && error.status === undefined) ||
    error.code === Code.poolFull ||
    error.code === Code.waitingFull ||
    error.status === 429 ||
    (error.status ?? 0) >= 500
  );
}

/** Returns the value of an option that must be an integer within bounds. */
export function integerOption(name: string, value: number, min: number, max = 2 ** 53 - 1): number {
  if (Number.isInteger(value) && value >= min && value <= max) return value;
  throw new WeirError("22023", `${name} must be an integer from ${min} to ${max}, not ${value}`);
}

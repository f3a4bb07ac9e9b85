// The shapes of results. Errors refer to them, so this file must not depend on errors.ts.
import type { Value } from "./codec/index.js";

export type Row = Record<string, Value>;

export interface Column {
  name: string;
  /** The SQL type as PostgreSQL prints it, such as "numeric(10,2)". */
  type: string;
}

/** A message that does not stop a call. */
export interface Notice {
  severity: string;
  sqlstate: string;
  message: string;
  detail?: string;
  hint?: string;
}

/** How a block has decided a call. */
export interface Outcome<R = Row> {
  applied: boolean;
  /** The result code of docs/spec/envelope.md. */
  code: number;
  /** "00000" if the call was applied. */
  sqlstate: string;
  height: number;
  columns: Column[];
  /** The OUT values by name. */
  values: R;
  /** No proof covers these, or the texts of an error. */
  notices: Notice[];
  /** Whether a proof was checked in this process. */
  verified: boolean;
  /** A file for verifyCall, if one was asked for or the connection has a trust root. */
  proof?: Uint8Array;
}

import { MalformedError, WeirError } from "../codec/errors.js";

/**
 * Why data was refused:
 *
 * - malformed: it is not a canonical encoding
 * - chain: it belongs to another network, or its headers do not lead from the trust root
 * - signature: a header lacks the valid signatures of more than 2/3 of its validators
 * - proof: it does not follow from the header, or is incomplete
 * - stale: its header is too old, or older than one that was verified before
 * - clock: its header is ahead of the local clock
 * - expired: the last trusted header is older than the trust period
 * - fork: two different headers of one height are both validly signed
 * - rules: the definitions behind it are not those that were demanded
 */
export type Reason =
  "malformed" | "chain" | "signature" | "proof" | "stale" | "clock" | "expired" | "fork" | "rules";

/** The data of a node or a file does not follow from the trust root. */
export class VerificationError extends WeirError {
  override name = "VerificationError";
  readonly reason: Reason;

  constructor(reason: Reason, message: string, options?: { hint?: string; cause?: unknown }) {
    super("XX001", message, options);
    this.reason = reason;
  }
}

/** A node has declined to answer, or cannot be reached. Nothing about this is proven. */
export class NodeError extends WeirError {
  override name = "NodeError";
  /** The HTTP status, if the node has responded with an error. */
  readonly status?: number;

  constructor(
    sqlstate: string,
    message: string,
    options: { status?: number; hint?: string; cause?: unknown } = {},
  ) {
    super(sqlstate, message, options);
    this.status = options.status;
  }
}

/** Throws a VerificationError unless ok holds. */
export function ensure(ok: boolean, reason: Reason, message: string): asserts ok {
  if (!ok) throw new VerificationError(reason, message);
}

/** Reports a decoder's error as a failed verification, and returns other errors unchanged. */
export function asRefusal(error: unknown): unknown {
  if (!(error instanceof MalformedError)) return error;
  return new VerificationError("malformed", error.message, { cause: error });
}

/** Runs a verification, and converts its errors with asRefusal. */
export async function refusing<T>(verify: () => Promise<T>): Promise<T> {
  try {
    return await verify();
  } catch (error) {
    throw asRefusal(error);
  }
}

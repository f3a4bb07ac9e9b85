/** The base class of the package's errors. */
export class WeirError extends Error {
  override name = "WeirError";
  readonly sqlstate: string;
  /** What to do about the error, if that is known. */
  readonly hint?: string;

  constructor(sqlstate: string, message: string, options: { hint?: string; cause?: unknown } = {}) {
    super(message, options.cause === undefined ? undefined : { cause: options.cause });
    this.sqlstate = sqlstate;
    if (options.hint) this.hint = options.hint;
  }
}

/** A value does not fit its type exactly. The SQLSTATE is of class 22, or 42804. */
export class ValueError extends WeirError {
  override name = "ValueError";
}

/** Bytes are not the canonical encoding of anything. */
export class MalformedError extends WeirError {
  override name = "MalformedError";

  constructor(message: string) {
    super("22P03", message);
  }
}

/** A format, type or relation that this release cannot interpret. */
export class UnsupportedError extends WeirError {
  override name = "UnsupportedError";

  constructor(message: string, hint = "Upgrade this package.") {
    super("0A000", message, { hint });
  }
}

/** Throws a MalformedError unless ok holds. */
export function wellFormed(ok: boolean, message: string): asserts ok {
  if (!ok) throw new MalformedError(message);
}

package weir;

/** The result codes to which a client reacts: docs/spec/envelope.md#results. */
final class Codes {
  static final int EXPIRED = 11;
  static final int VALID_UNTIL_TOO_FAR = 12;
  static final int ALREADY_REJECTED = 14;
  static final int UNKNOWN_ROLE = 15;
  static final int KEY_NOT_IN_ROLE = 16;
  static final int NO_INSERT_RIGHT = 17;
  static final int WRITER_NOT_GRANTED = 18;
  static final int UNKNOWN_RELATION = 19;
  static final int SCHEMA_VERSION = 21;
  static final int SEQ_CONFLICT = 22;
  static final int SEQ_TOO_OLD = 23;
  static final int SEQ_GAP = 24;
  static final int SEQ_OVERLAP = 25;
  static final int PREVIOUS_MISMATCH = 26;
  static final int BAD_PAYLOAD = 28;
  static final int QUOTA = 32;
  static final int BLOCK_WORK = 44;
  static final int MIXED_RESEND = 49;

  private Codes() {}
}

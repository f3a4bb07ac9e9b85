package weir.error;

/** The network has rejected a transaction, or a node a request. Nothing has changed. */
public final class RejectedException extends WeirException {
  private static final long serialVersionUID = 1;

  private final int code;

  public RejectedException(int code, String sqlState, String problem, String hint) {
    super(sqlState, problem, hint);
    this.code = code;
  }

  /** Returns the result code of docs/spec/envelope.md, or 0 if no transaction was rejected. */
  public int code() {
    return code;
  }
}

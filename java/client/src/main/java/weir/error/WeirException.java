package weir.error;

/** An error with an SQLSTATE. Its message ends with the remedy, if one is known. */
public class WeirException extends RuntimeException {
  private static final long serialVersionUID = 1;

  private final String sqlState;
  private final String problem;
  private final String hint;

  public WeirException(String sqlState, String problem, String hint) {
    super(problem + " (SQLSTATE " + sqlState + ")" + (hint.isEmpty() ? "" : ". " + hint));
    this.sqlState = sqlState;
    this.problem = problem;
    this.hint = hint;
  }

  /** Returns the five-character code, as in PostgreSQL. */
  public String sqlState() {
    return sqlState;
  }

  /** Returns the message without the code and the hint. */
  public String problem() {
    return problem;
  }

  /** Returns what to do, or an empty string. */
  public String hint() {
    return hint;
  }

  /** Sets the cause, and returns this exception. */
  public WeirException because(Throwable cause) {
    initCause(cause);
    return this;
  }
}

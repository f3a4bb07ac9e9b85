package weir.error;

/** A value does not fit its column. */
public final class DataException extends WeirException {
  private static final long serialVersionUID = 1;

  public DataException(String sqlState, String problem, String hint) {
    super(sqlState, problem, hint);
  }
}

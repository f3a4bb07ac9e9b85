package weir.error;

/** A key or a token is invalid, or lacks a privilege. */
public final class AuthorizationException extends WeirException {
  private static final long serialVersionUID = 1;

  public AuthorizationException(String sqlState, String problem, String hint) {
    super(sqlState, problem, hint);
  }
}

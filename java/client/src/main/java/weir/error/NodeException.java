package weir.error;

/** No node has answered in time, or has the requested state. */
public final class NodeException extends WeirException {
  private static final long serialVersionUID = 1;

  public NodeException(String sqlState, String problem, String hint) {
    super(sqlState, problem, hint);
  }
}

package weir.error;

/** A write may or may not have been applied. The hint says how to go on without duplicating it. */
public final class OutcomeUnknownException extends WeirException {
  private static final long serialVersionUID = 1;

  public OutcomeUnknownException(String problem, String hint) {
    super("08007", problem, hint);
  }
}

package weir.error;

/** A relation is no longer what a writer or a changefeed began with. */
public final class SchemaChangedException extends WeirException {
  private static final long serialVersionUID = 1;

  public SchemaChangedException(String problem, String hint) {
    super("55000", problem, hint);
  }
}

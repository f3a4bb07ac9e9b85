package weir.error;

/** A writer's name has rows that this program does not know of, so going on could duplicate rows. */
public final class ConflictException extends WeirException {
  private static final long serialVersionUID = 1;

  public ConflictException(String problem, String hint) {
    super("55000", problem, hint);
  }
}

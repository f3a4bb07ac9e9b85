package weir.error;

/** This library cannot encode or verify something. The hint names an alternative. */
public final class UnsupportedException extends WeirException {
  private static final long serialVersionUID = 1;

  public UnsupportedException(String problem, String hint) {
    super("0A000", problem, hint);
  }

  /** Returns the exception for a format of a later release. */
  public static UnsupportedException unknown(String what, long number) {
    return new UnsupportedException(what + " " + number + " is unknown", "Upgrade this library.");
  }
}

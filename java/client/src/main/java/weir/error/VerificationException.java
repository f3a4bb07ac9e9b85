package weir.error;

/** An answer does not follow from the trust root. Nothing of it has been returned. */
public final class VerificationException extends WeirException {
  private static final long serialVersionUID = 1;

  /** What has failed. */
  public enum Reason {
    MALFORMED("Use another node, and report this one to its operator."),
    PROOF("Use another node, and report this one to its operator."),
    SIGNATURE("Use another node, and report this one to its operator."),
    CHAIN("Check that the trust root and the node belong to the same network."),
    STALE("Use another node, check that the network makes blocks, or raise maxAge."),
    CLOCK("Set the clock of this machine."),
    EXPIRED("Trust a recent HEIGHT:HASH from an organisation that you know, or name three nodes."),
    FORK("Ask the network's organisations which header is valid."),
    RULES("Review the definitions in weir_definitions before you accept them.");

    private final String hint;

    Reason(String hint) {
      this.hint = hint;
    }

    /** Throws an exception with this reason unless the condition holds. */
    public void require(boolean condition, String problem) {
      if (!condition) {
        throw new VerificationException(this, problem);
      }
    }
  }

  private final Reason reason;

  public VerificationException(Reason reason, String problem) {
    super("XX001", problem, reason.hint);
    this.reason = reason;
  }

  /** Returns what has failed. */
  public Reason reason() {
    return reason;
  }
}

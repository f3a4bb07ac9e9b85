package weir;

import static weir.error.VerificationException.Reason.MALFORMED;
import static weir.error.VerificationException.Reason.PROOF;

import java.util.Arrays;
import java.util.Base64;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import weir.codec.Bytes;
import weir.codec.Envelope;
import weir.codec.Out;
import weir.error.NodeException;
import weir.error.OutcomeUnknownException;
import weir.error.VerificationException;
import weir.error.WeirException;
import weir.proof.Catalog;
import weir.proof.Nodes;
import weir.proof.Range;
import weir.proof.Signatures;
import weir.proof.State;
import weir.value.Texts;
import weir.value.Values;

/** Signs statements, and gets them decided at most once: docs/spec/calls.md. */
final class Calls {
  static final String MARKER = "/* weir:outcome */ ";
  private static final int FIRST_WORK = 16_000;
  private static final int MAX_WORK = 1_999_999;
  private static final String IDENTIFIER = "(?:[\\p{L}_][\\p{L}\\p{N}_]*|\"(?:[^\"]|\"\")+\")";
  private static final Pattern NAME = Pattern.compile(IDENTIFIER + "(?:\\." + IDENTIFIER + ")?");

  private Calls() {}

  /** Returns the CALL of a procedure. Its arguments are literals without a type, which take those of the parameters. */
  static String text(String procedure, Object[] arguments) {
    if (!NAME.matcher(procedure).matches()) {
      throw new WeirException("42602", "\"" + procedure + "\" is not the name of a procedure", "Write it as in SQL.");
    }
    return Arrays.stream(arguments).map(Texts::format).map(text -> text == null ? "NULL"
        : "E'" + text.replace("\\", "\\\\").replace("'", "''").replace("\r", "\\r") + "'")
        .collect(Collectors.joining(", ", "CALL " + procedure + "(", ")"));
  }

  static byte[] prepare(Signer signer, String sql) {
    Network network = signer.network();
    State state = network.newest();
    network.read(state, "", Catalog::requireWritable);
    byte[] statement = Envelope.statement(MARKER + Values.checkText(sql), network.searchPath());
    return signer.sign(signer.envelope(state.height(), FIRST_WORK, List.of(statement)), Bytes.EMPTY);
  }

  static boolean isSigned(Envelope.Signed signed, Envelope.Domain domain) {
    Envelope call = Envelope.of(signed.header());
    return call.sql().startsWith(MARKER)
        && Signatures.verify(call.signer(), domain.digest(signed.header()), signed.signature());
  }

  /**
   * A call that has declared too little work is signed again with the same nonce and expiry, so at most one of its
   * transactions applies. These follow from the request alone, so a program that resumes arrives at the same one.
   */
  static Outcome submit(Signer signer, byte[] request) {
    Network network = signer.network();
    Envelope call = open(signer, request);
    for (byte[] transaction = request; ; transaction = signer.sign(call, Bytes.EMPTY)) {
      Nodes.Response response = send(network, call, transaction);
      Outcome outcome = verify(network, transaction, response);
      network.noteWrite(outcome.height());
      if (outcome.code() == 0) {
        return outcome;
      } else if (outcome.code() != Codes.BLOCK_WORK || call.quota() >= MAX_WORK) {
        throw response.error(outcome.code(), outcome.sqlState());
      }
      call = call.withQuota(Math.min(16 * Math.max(call.quota(), 1000), MAX_WORK));
    }
  }

  private static Envelope open(Signer signer, byte[] request) {
    String problem = "the request is not a call that this key has signed for this network";
    try {
      Envelope.Signed signed = Envelope.Signed.decode(request);
      Envelope call = Envelope.of(signed.header());
      if (isSigned(signed, signer.network().domain()) && Arrays.equals(call.signer(), signer.publicKey())) {
        return call;
      }
    } catch (VerificationException e) {
      problem += ": " + e.problem();
    }
    throw new WeirException("22023", problem, "Pass the unchanged result of prepareCall.");
  }

  /** Sends the same bytes until a node knows their outcome. */
  private static Nodes.Response send(Network network, Envelope call, byte[] transaction) {
    Nodes nodes = network.nodes();
    Nodes.Backoff backoff = nodes.backoff();
    for (boolean inDoubt = false; ; ) {
      Nodes.Response response = nodes.send("/v1/call?proof=true", transaction);
      if (response.status() == 200) {
        return response;
      } else if (response.code() == Codes.EXPIRED) {
        if (hasExpiredUnused(network, call)) {
          throw response.error();
        }
        inDoubt = true;
      }
      inDoubt |= response.isInDoubt();
      nodes.leave(response.node());
      if (!(response.isTransient() || response.code() == Codes.VALID_UNTIL_TOO_FAR) || !backoff.pause()) {
        throw !inDoubt ? response.error() : new OutcomeUnknownException("it is not known whether the call was applied",
            "A new signature could apply it twice. A request from prepareCall can be submitted again.")
            .because(response.error());
      }
    }
  }

  /** Reports whether the state at which a call has expired proves that its nonce was never used. */
  private static boolean hasExpiredUnused(Network network, Envelope call) {
    try {
      return network.newest().height() >= call.validUntil() && network.headers().at(call.validUntil()).entries(
          Range.key(Range.unit(Range.LANES), new Out().u8(0x12).raw(call.signer()).i64(call.nonce()).finish()))
          .isEmpty();
    } catch (NodeException e) {
      return false;
    }
  }

  private record Reply(String proof) {}

  private static Outcome verify(Network network, byte[] transaction, Nodes.Response response) {
    String proof = response.json(Reply.class).proof;
    MALFORMED.require(proof != null && proof.length() % 4 == 0 && proof.matches("[A-Za-z0-9+/]*+={0,2}"),
        "an outcome has no proof");
    Outcome.Proven proven = Outcome.read(Base64.getDecoder().decode(proof), network::confirm);
    PROOF.require(Arrays.equals(proven.transaction().header(), Envelope.Signed.decode(transaction).header())
        && Arrays.equals(proven.domain().genesisHash(), network.domain().genesisHash()),
            "the node has proven another call");
    return proven.outcome();
  }
}

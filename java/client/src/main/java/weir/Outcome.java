package weir;

import static java.nio.charset.StandardCharsets.UTF_8;
import static weir.error.VerificationException.Reason.CHAIN;
import static weir.error.VerificationException.Reason.MALFORMED;
import static weir.error.VerificationException.Reason.PROOF;
import static weir.error.VerificationException.Reason.SIGNATURE;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.function.Function;
import weir.codec.Bytes;
import weir.codec.Envelope;
import weir.codec.In;
import weir.error.UnsupportedException;
import weir.proof.Chain;
import weir.proof.Header;
import weir.proof.Merkle;
import weir.value.Column;
import weir.value.Row;
import weir.value.Type;

/**
 * What a signed call or statement has done, as the validators have signed it: docs/spec/calls.md.
 *
 * @param code 0 if it was applied, and otherwise the result code of docs/spec/envelope.md
 * @param sqlState 00000 if it was applied
 * @param height the block that has executed it
 * @param rows its OUT values, or the rows that it returns
 * @param role the role for which it was signed
 * @param sql its text
 * @param proof a file with which anyone can verify all this offline
 */
public record Outcome(int code, String sqlState, long height, List<Row> rows, String role, String sql, byte[] proof) {
  /** Verifies the proof of a call offline. That of a rejection is valid too, so check the code and the text. */
  public static Outcome verify(byte[] proof, Trust trust) {
    Proven proven = read(proof, chain -> chain.verify(trust.root()));
    CHAIN.require(trust.root().fits(proven.domain.chainId(), proven.domain.genesisHash()),
        "the call is from another network");
    return proven.outcome;
  }

  record Proven(Outcome outcome, Envelope.Domain domain, Envelope.Signed transaction) {}

  /** Verifies a proof. trusted verifies the final header of its chain, and returns it. */
  static Proven read(byte[] proof, Function<Chain, Header> trusted) {
    return In.all(proof, in -> {
      MALFORMED.require(Arrays.equals(in.take(8), Bytes.utf8("WEIRCALL")), "the file is not the proof of a call");
      if (in.peek() != 0) {
        throw UnsupportedException.unknown("the format of a call's proof", in.peek());
      }
      in.u8();
      Envelope.Domain domain = new Envelope.Domain(Header.readChainId(in), in.take(32));
      byte[] transaction = in.blob();
      int code = in.u32();
      byte[] data = in.blob();
      byte[] hash = Merkle.resultsRoot(code, data, in);
      In outcome = new In(data);
      Header header = trusted.apply(Chain.read(in));
      CHAIN.require(header.chainId().equals(domain.chainId()), "the call is from another network");
      PROOF.require(Arrays.equals(hash, header.results()), "the outcome is not among the results of its block");
      PROOF.require(Arrays.equals(outcome.take(32), Bytes.sha256(transaction)), "the outcome is of another call");
      Envelope.Signed signed = Envelope.Signed.decode(transaction);
      Envelope call = Envelope.of(signed.header());
      SIGNATURE.require(Calls.isSigned(signed, domain), "the signature of the caller is invalid");
      return new Proven(new Outcome(code, new String(outcome.take(5), UTF_8), header.height() - 1, readRows(outcome),
          call.role(), call.sql().substring(Calls.MARKER.length()), proof), domain, signed);
    });
  }

  private static List<Row> readRows(In in) {
    List<Column> columns = in.repeat(in.u16(), () -> new Column(readText(in), Type.parse(readText(in)), false));
    List<Row> rows = new ArrayList<>();
    while (in.remaining() > 0 && !columns.isEmpty()) {
      rows.add(Result.parse(columns, in.repeat(columns.size(), () -> readText(in))));
    }
    return rows;
  }

  static String readText(In in) {
    int length = in.u32();
    return length == -1 ? null : new String(in.take(length), UTF_8);
  }
}

package weir.codec;

import static java.nio.charset.StandardCharsets.UTF_8;
import static weir.error.VerificationException.Reason.MALFORMED;

import java.util.List;

/**
 * The signed part of a transaction: docs/spec/envelope.md and header.md.
 *
 * @param signer the public key
 * @param role the role for which it acts
 * @param validUntil the last height at which the transaction may be applied
 * @param nonce distinguishes the bodies of a signer
 * @param quota the declared work
 * @param operations encoded messages of the type Operation
 */
public record Envelope(byte[] signer, String role, long validUntil, long nonce, long quota, List<byte[]> operations) {
  private static final int APPEND = 1;
  private static final int CHANGE = 2;
  private static final int STATEMENT = 3;

  /**
   * What makes a signature valid in one network only.
   *
   * @param chainId the name of the network
   * @param genesisHash the SHA-256 of its genesis file
   */
  public record Domain(String chainId, byte[] genesisHash) {
    /** Returns the 32 bytes that are signed. */
    public byte[] digest(byte[] header) {
      return Bytes.sha256(Bytes.utf8("weir/tx/1"), new Out().u8(1).shortText(chainId).finish(), genesisHash, header);
    }
  }

  /**
   * The position of a batch in its lane, and its payload.
   *
   * @param relation the id of the relation
   * @param version its schema version
   * @param writer the name of the lane
   * @param firstSeq the sequence number of the first row
   * @param rows the number of rows
   * @param previous the payload hash of the preceding batch
   * @param payloadHash the payload hash of this one
   * @param payload the payload as it is transmitted
   */
  public record Part(int relation, int version, String writer, long firstSeq, int rows, byte[] previous,
      byte[] payloadHash, byte[] payload) {
    private byte[] encode() {
      boolean compressed = Zstd.isFrame(payload);
      return new Proto().number(1, relation).number(2, version).text(3, writer).number(4, firstSeq).number(5, rows)
          .bytes(6, previous).bytes(8, payloadHash).number(9, payload.length).flag(10, compressed)
          .number(11, compressed ? Zstd.contentSize(payload) : 0).finish();
    }

    public byte[] append(boolean close, boolean whole, long hold) {
      return new Proto().message(APPEND,
          new Proto().message(1, encode()).flag(2, close).flag(3, whole).signed(4, hold).finish()).finish();
    }

    public byte[] change() {
      return new Proto().message(CHANGE, new Proto().message(1, encode()).finish()).finish();
    }
  }

  public static byte[] statement(String sql, List<String> searchPath) {
    Proto statement = new Proto().text(1, sql);
    searchPath.forEach(schema -> statement.text(2, schema));
    return new Proto().message(STATEMENT, statement.finish()).finish();
  }

  /** Returns the text of the first operation, or an empty string if that is no statement. */
  public String sql() {
    return operations.isEmpty() ? ""
        : new String(Proto.readBytes(Proto.readBytes(operations.get(0), STATEMENT), 1), UTF_8);
  }

  public Envelope withQuota(long work) {
    return new Envelope(signer, role, validUntil, nonce, work, operations);
  }

  public byte[] header() {
    Proto header = new Proto().bytes(1, signer).text(2, role).number(3, validUntil).number(4, nonce).number(5, quota);
    operations.forEach(operation -> header.message(6, operation));
    return header.finish();
  }

  /** Decodes the fields of a header that this record has. */
  public static Envelope of(byte[] header) {
    return new Envelope(Proto.readBytes(header, 1), new String(Proto.readBytes(header, 2), UTF_8),
        Proto.readNumber(header, 3), Proto.readNumber(header, 4), Proto.readNumber(header, 5),
        Proto.read(header, 6).stream().filter(byte[].class::isInstance).map(byte[].class::cast).toList());
  }

  /**
   * A whole transaction.
   *
   * @param signature the signature of the header's digest
   * @param header the encoded header
   * @param payloads the concatenated payloads
   */
  public record Signed(byte[] signature, byte[] header, byte[] payloads) {
    public static Signed decode(byte[] transaction) {
      In in = new In(transaction);
      MALFORMED.require(in.u8() == 1 && in.u8() == 1, "a transaction has an unknown version or scheme");
      return new Signed(in.take(64), in.blob(), in.rest());
    }

    public byte[] encode() {
      return new Out().u8(1).u8(1).raw(signature).blob(header).raw(payloads).finish();
    }
  }
}

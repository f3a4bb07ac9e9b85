package weir;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import weir.codec.Bytes;
import weir.error.WeirException;
import weir.proof.Root;

/** The trust root, from which all answers must follow. Get it from your own organisation, never from a node. */
public final class Trust {
  private static final String HINT = "Pass the unchanged genesis.json of the network, or HEIGHT:HASH of a header.";

  private final Root root;

  Trust(Root root) {
    this.root = root;
  }

  /** Trusts the exact bytes of a genesis file, until the trust period after the founding has passed. */
  public static Trust genesis(byte[] file) {
    try {
      return new Trust(Root.ofGenesis(file));
    } catch (RuntimeException e) {
      throw new WeirException("22023", "the trust root is not a genesis file", HINT).because(e);
    }
  }

  /** Trusts a genesis file on disk. */
  public static Trust genesis(Path file) {
    try {
      return genesis(Files.readAllBytes(file));
    } catch (IOException e) {
      throw new WeirException("58P01", "cannot read the genesis file " + file, HINT).because(e);
    }
  }

  /** Trusts a header, given as HEIGHT:HASH. It does not expire, but earlier heights cannot be read. */
  public static Trust header(String name) {
    if (!isHeader(name)) {
      throw new WeirException("22023", "the trust root is not HEIGHT:HASH", HINT);
    }
    String[] parts = name.split(":");
    return new Trust(new Root(Long.parseLong(parts[0]), Bytes.unhex(parts[1]), null, null));
  }

  /** Returns this root for the proofs of a private database. It then refuses those of all others. */
  public Trust database(String name) {
    return new Trust(root.in(Addresses.privateName(name)));
  }

  /** Reports whether a text has the form HEIGHT:HASH. */
  public static boolean isHeader(String text) {
    return text.matches("[1-9]\\d{0,17}:\\p{XDigit}{64}");
  }

  Root root() {
    return root;
  }
}

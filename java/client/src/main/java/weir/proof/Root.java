package weir.proof;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.time.Instant;
import java.time.OffsetDateTime;
import java.util.Arrays;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import weir.codec.Bytes;
import weir.value.Json;

/**
 * Where a chain of trust starts: at a genesis file, or at a header.
 *
 * @param height the height of the header, or 0 for a genesis file
 * @param hash the hash of the header or of the file
 * @param since when its trust period began, or null if the user has named it, so that it does not expire
 * @param genesis what a genesis file says, or null
 * @param database the private database whose proofs alone follow from it, or null for the shared one
 */
public record Root(long height, byte[] hash, Instant since, Genesis genesis, String database) {
  public Root(long height, byte[] hash, Instant since, Genesis genesis) {
    this(height, hash, since, genesis, null);
  }

  /**
   * What a verifier reads from a genesis file: docs/spec/consensus.md#genesis-files.
   *
   * @param chainId the name of the network
   * @param initialHeight the height of the first block
   * @param validators the first set
   * @param predecessor the genesis file of the network that this one continues, or null
   */
  public record Genesis(String chainId, long initialHeight, Validators validators, Root predecessor) {}

  static Root of(Header header) {
    return new Root(header.height(), header.hash(), header.time(), null);
  }

  /** Parses a genesis file. It throws some RuntimeException if that is invalid. */
  public static Root ofGenesis(byte[] file) {
    Map<?, ?> document = (Map<?, ?>) Json.parse(new String(file, UTF_8), true);
    Validators validators = Validators.of(((List<?>) document.get("validators")).stream()
        .map(entry -> member((Map<?, ?>) entry)).sorted(Validators.ORDER).toList());
    long initial = document.get("initial_height") instanceof String text ? Long.parseLong(text) : 1;
    Instant time = OffsetDateTime.parse((String) document.get("genesis_time")).toInstant();
    Root predecessor = document.get("app_state") instanceof Map<?, ?> state
        && state.get("predecessor") instanceof Map<?, ?> earlier
        ? ofGenesis(Base64.getDecoder().decode((String) earlier.get("genesis"))) : null;
    return new Root(0, Bytes.sha256(file), time,
        new Genesis(((String) document.get("chain_id")).toString(), Math.max(initial, 1), validators, predecessor));
  }

  private static Validators.Member member(Map<?, ?> entry) {
    Map<?, ?> key = (Map<?, ?>) entry.get("pub_key");
    Validators.Member member = new Validators.Member(Base64.getDecoder().decode((String) key.get("value")),
        Long.parseLong((String) entry.get("power")));
    if (!"tendermint/PubKeyEd25519".equals(key.get("type")) || entry.get("address") instanceof String address
        && !address.isEmpty() && !address.equalsIgnoreCase(Bytes.hex(member.address()))) {
      throw new IllegalArgumentException("a validator has no Ed25519 key, or the address of another");
    }
    return member;
  }

  /** Returns this root for a private database, or for the shared one if the name is null. */
  public Root in(String name) {
    return new Root(height, hash, since, genesis, name);
  }

  /** Reports whether a chain id and a genesis hash can be those under this root. */
  public boolean fits(String chainId, byte[] genesisHash) {
    return database != null ? chainId.equals(Certificate.chainId(genesisHash))
        : genesis == null || Arrays.equals(genesisHash, hash);
  }

  public boolean is(Header header) {
    return height == header.height() && Arrays.equals(hash, header.hash());
  }
}

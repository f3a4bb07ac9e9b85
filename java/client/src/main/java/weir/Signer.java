package weir;

import java.security.SecureRandom;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.function.Supplier;
import weir.codec.Bytes;
import weir.codec.Envelope;

/** Signs transactions for a role, and has the threads that send them. */
final class Signer {
  /** Signatures expire this many blocks ahead. The limit is 1,000, and nodes may lag. */
  static final int VALID_BLOCKS = 800;

  private static final SecureRandom RANDOM = new SecureRandom();

  private final Network network;
  private final SigningKey key;
  private final String role;
  private final ExecutorService threads = Executors.newCachedThreadPool(task -> {
    Thread thread = new Thread(task, "weir-writer");
    thread.setDaemon(true);
    return thread;
  });

  Signer(Network network, SigningKey key, String role) {
    this.network = network;
    this.key = key;
    this.role = role;
  }

  Network network() {
    return network;
  }

  String role() {
    return role;
  }

  byte[] publicKey() {
    return Bytes.unhex(key.publicKey());
  }

  static long nonce() {
    return RANDOM.nextLong() | 1;
  }

  /** Returns an envelope with a new nonce, for a network that is at about this height. */
  Envelope envelope(long height, long quota, List<byte[]> operations) {
    return new Envelope(publicKey(), role, height + VALID_BLOCKS, nonce(), quota, operations);
  }

  byte[] sign(Envelope envelope, byte[] payloads) {
    byte[] header = envelope.header();
    return new Envelope.Signed(key.sign(network.domain().digest(header)), header, payloads).encode();
  }

  <T> CompletableFuture<T> start(Supplier<T> task) {
    return CompletableFuture.supplyAsync(task, threads);
  }

  void close() {
    threads.shutdownNow();
  }
}

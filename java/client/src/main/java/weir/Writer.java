package weir;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.atomic.AtomicLong;
import weir.codec.Bytes;
import weir.codec.Envelope;
import weir.error.AuthorizationException;
import weir.error.ConflictException;
import weir.error.DataException;
import weir.error.NodeException;
import weir.error.OutcomeUnknownException;
import weir.error.SchemaChangedException;
import weir.error.WeirException;
import weir.proof.Nodes;
import weir.proof.State;

/**
 * Writes signed rows to a stream or a table, in order and exactly once. Rows are sent when a batch is full, and by
 * {@link #flush}. A write blocks while too many batches are in flight. It is not thread-safe.
 *
 * <p>A value that does not fit fails only its own write. Any other error is final: open the writer again under its
 * name, and continue at its {@link #position}.
 */
public final class Writer implements AutoCloseable {
  private static final int MAX_NAME_BYTES = 53;
  private static final String RESUME = "Open the writer again under its name, and continue at its position.";

  /**
   * What a writer has committed since it was opened.
   *
   * @param rows the rows, which is proven
   * @param height the block of the last of them, which is proven; 0 if there are none
   * @param late those that came after the watermark, as the nodes report
   * @param rejected those that a stream has diverted, as the nodes report
   * @param resent whether a batch was sent again after it had been committed. Those two counts then omit its rows
   */
  public record Receipt(long rows, long height, long late, long rejected, boolean resent) {}

  private record Reply(int code, long height, long late, long rejected, boolean resend) {}

  private final Signer signer;
  private final Network network;
  private final String name;
  private final boolean divert;
  private final int maxInFlight;
  private final State opened;
  private final Encoder encoder;
  private final Lane lane;
  private final long start;
  /** These are null until the first position is stored. */
  private Encoder positionEncoder;
  private Lane positionLane;

  /** The network's height as far as it is known. It determines only when signatures expire. */
  private final AtomicLong height;
  private final Deque<CompletableFuture<Reply>> inFlight = new ArrayDeque<>();
  /** The last batch that was sent, until a proof has confirmed it. */
  private Envelope.Part unconfirmed;
  private Reply reported = new Reply(0, 0, 0, 0, false);
  private Receipt receipt = new Receipt(0, 0, 0, 0, false);
  private long skip;
  private boolean holding;
  private boolean closed;
  private volatile WeirException failure;

  private Writer(Builder b) {
    signer = b.signer;
    network = signer.network();
    name = b.name != null ? b.name : "java-" + Long.toHexString(Signer.nonce());
    if (name.isEmpty() || Bytes.utf8(name).length > MAX_NAME_BYTES) {
      throw new WeirException("22023", "the name of a writer must have 1 to " + MAX_NAME_BYTES + " bytes", "");
    }
    divert = b.divert;
    maxInFlight = b.inFlight;
    opened = network.newest();
    height = new AtomicLong(opened.height());
    encoder = Encoder.open(network, opened, b.relation, b.columns).allow(b.allowed);
    lane = new Lane(opened, signer.role(), name, encoder.relation().id());
    start = lane.lastSeq();
    skip = b.resume ? start : 0;
  }

  /** Returns the name under which the network counts the rows. */
  public String name() {
    return name;
  }

  /** Returns the number of rows that are proven to be committed under this name, including those of earlier runs. */
  public long position() {
    return start + receipt.rows;
  }

  /** Returns the position for a source that {@link #send} had stored when the writer was opened. */
  public Optional<Position> position(String source) {
    Relation relation = encoder.relation();
    return Position.read(network, opened, signer.role(), Relation.quote(relation.schema(), relation.name()), name)
        .stream().filter(p -> p.writer().equals(name) && p.source().equals(source)).findFirst();
  }

  /**
   * Asks a node how many late rows this name has written to a stream with a watermark in the blocks after a height.
   * The result is empty if the client may not read them, or a policy could hide some.
   */
  public OptionalLong lateRowsAfter(long height) {
    if (!encoder.definition().option("weir.row_security").isEmpty()) {
      return OptionalLong.empty();
    }
    String sql = "SELECT count(*) FROM " + Relation.quote(encoder.relation().schema(), encoder.relation().name()
        + "_late") + " WHERE weir_height > $1 AND weir_producer = $2";
    try {
      Result count = Result.query(network.nodes(), network, sql, new Object[] {height, signer.role() + "/" + name});
      return OptionalLong.of((Long) count.rows().get(0).get(0));
    } catch (AuthorizationException e) {
      return OptionalLong.empty();
    }
  }

  /** Appends a row to a stream, or inserts it into a table. It has a value for each of the writer's columns. */
  public void write(Object... values) {
    add(Encoder.Op.INSERT, values);
  }

  /** Inserts a row into a table, or replaces all columns of the one with its primary key. */
  public void upsert(Object... values) {
    add(Encoder.Op.UPSERT, values);
  }

  /** Deletes the row of a table that has these values in the columns of its primary key. */
  public void delete(Object... key) {
    List<String> names = encoder.relation().key();
    if (key.length != names.size()) {
      throw new DataException("42601", "\"" + encoder.relation().name() + "\" has the key " + names, "");
    }
    add(Encoder.Op.DELETE, encoder.columns().stream().map(column -> names.indexOf(column.name()))
        .map(i -> i < 0 ? null : key[i]).toArray());
  }

  private void add(Encoder.Op op, Object[] values) {
    checkUsable();
    if (skip > 0) {
      encoder.validate(op, values); // a row that the earlier run has refused does not count
      skip--;
    } else {
      sendAll(encoder.add(op, values), null);
    }
  }

  /**
   * Sends stored batches. Each is committed atomically with the position at its index, whose writer is ignored. Their
   * rows do not make one another late.
   */
  public void send(List<Batch> batches, List<Position> positions) {
    checkUsable();
    sendAll(encoder.finish(), null);
    List<Batch> current = new ArrayList<>();
    for (Batch batch : batches) {
      if (batch.relation != encoder.relation().id()) {
        throw new SchemaChangedException("the rows were encoded for a relation that \"" + encoder.relation().name()
            + "\" has replaced", "It is not known which of them that one has. Write the input again from its start.");
      }
      current.add(batch.version == encoder.definition().version() ? batch
          : encoder.convert(network, opened, batch));
    }
    sendAll(current, positions);
  }

  /** Flushes, and then commits a position without rows. */
  public void store(Position position) {
    flush();
    Envelope.Part part = positionPart(position, lane.lastSeq());
    inFlight.add(signer.start(() -> deliver(List.of(part.change()), part.payload(), null)));
    awaitReplies(0);
    network.noteWrite(positionLane.confirm(network.headers().newest(reported.height), part));
  }

  /**
   * Keeps this writer's rows from advancing a stream's watermark, until its name is closed or sends rows without a
   * hold. Other writers can thus begin with older rows.
   */
  public void holdWatermark() {
    holding = true;
  }

  private void checkUsable() {
    if (failure != null) {
      throw failure;
    } else if (closed) {
      throw new IllegalStateException("the writer is closed");
    }
  }

  private void sendAll(List<Batch> batches, List<Position> positions) {
    if (batches.isEmpty()) {
      return;
    }
    long[] holds = new long[batches.size()]; // the least event time of the batches after each
    holds[holds.length - 1] = holding ? Long.MIN_VALUE : Long.MAX_VALUE;
    for (int i = holds.length - 2; i >= 0; i--) {
      holds[i] = Math.min(holds[i + 1], batches.get(i + 1).earliest);
    }
    for (int i = 0; i < holds.length; i++) {
      awaitReplies(maxInFlight - 1);
      Batch batch = batches.get(i);
      Envelope.Part position = positions == null ? null : positionPart(positions.get(i), lane.lastSeq() + batch.rows);
      Envelope.Part part = lane.next(batch.version, batch.rows, batch.payload);
      long hold = holds[i] == Long.MAX_VALUE ? 0 : holds[i] == 0 ? -1 : holds[i]; // 0 is none
      byte[] operation = encoder.isTable() ? part.change() : part.append(false, !divert, hold);
      start(part, position == null ? List.of(operation) : List.of(operation, position.change()),
          position == null ? batch.payload : Bytes.concat(batch.payload, position.payload()));
    }
  }

  private Envelope.Part positionPart(Position p, long seq) {
    int relation = encoder.relation().id();
    if (positionLane == null) {
      positionEncoder = Encoder.open(network, opened, Position.TABLE, List.of());
      positionLane = new Lane(opened, signer.role(), name + "@" + relation, positionEncoder.relation().id());
    }
    String origin = encoder.definition().option("weir.origin");
    positionEncoder.add(Encoder.Op.UPSERT, signer.role(), name, relation, p.source(),
        origin.isEmpty() ? encoder.definition().storage() : Long.parseLong(origin), seq, p.next(), p.rows(), p.mark());
    Batch batch = positionEncoder.finish().get(0);
    return positionLane.next(batch.version, 1, batch.payload);
  }

  private void start(Envelope.Part part, List<byte[]> operations, byte[] payloads) {
    CompletableFuture<Reply> preceding = inFlight.peekLast();
    unconfirmed = part;
    inFlight.add(signer.start(() -> deliver(operations, payloads, preceding)));
  }

  /** Gets a transaction applied. Its lanes identify it whatever its signature is, so it can be signed again freely. */
  private Reply deliver(List<byte[]> operations, byte[] payloads, CompletableFuture<Reply> preceding) {
    Nodes nodes = network.nodes();
    Nodes.Backoff backoff = nodes.backoff();
    byte[] transaction = null;
    for (boolean inDoubt = false, isNext = preceding == null; failure == null; ) {
      transaction = transaction != null ? transaction
          : signer.sign(signer.envelope(height.get(), 0, operations), payloads);
      Nodes.Response response = nodes.send("/v1/tx", transaction);
      int code = response.code();
      if (response.status() == 200 && code == 0) {
        Reply reply = response.json(Reply.class);
        height.set(reply.height);
        return reply;
      }
      inDoubt |= response.isInDoubt();
      if (response.isTransient()) {
        nodes.leave(response.node());
      } else if ((code == Codes.SEQ_GAP || code == Codes.PREVIOUS_MISMATCH) && !isNext) {
        await(preceding);
        isNext = true;
        transaction = null;
        continue;
      } else if (code == Codes.EXPIRED || code == Codes.VALID_UNTIL_TOO_FAR || code == Codes.ALREADY_REJECTED
          || code == Codes.QUOTA || code == Codes.SEQ_GAP || code > 0 && response.error().sqlState().equals("53000")) {
        // These say nothing about another signature, or come from a node that lags.
        height.set(network.newest().height());
        transaction = null;
      } else if (code > 0 || !inDoubt) {
        throw explain(response);
      }
      if (!backoff.pause()) {
        throw inDoubt ? new OutcomeUnknownException("it is not known whether the rows were applied", RESUME)
            .because(response.error()) : response.error();
      }
    }
    throw failure;
  }

  private WeirException explain(Nodes.Response response) {
    WeirException e = response.error();
    return switch (response.code()) {
      case Codes.UNKNOWN_ROLE, Codes.KEY_NOT_IN_ROLE, Codes.NO_INSERT_RIGHT, Codes.WRITER_NOT_GRANTED ->
          new AuthorizationException(e.sqlState(), e.problem(), "The role " + signer.role() + " needs the key "
              + Bytes.hex(signer.publicKey()) + " for the writer " + name + " (CALL add_key), and privileges (GRANT).");
      case Codes.UNKNOWN_RELATION, Codes.SCHEMA_VERSION -> new SchemaChangedException(e.problem(), RESUME);
      case Codes.SEQ_CONFLICT, Codes.SEQ_TOO_OLD, Codes.SEQ_OVERLAP, Codes.PREVIOUS_MISMATCH, Codes.MIXED_RESEND ->
          new ConflictException("other rows were written as " + name + ": " + e.problem(),
              "Use a name in one program at a time. " + RESUME);
      case Codes.BAD_PAYLOAD -> new DataException(e.sqlState(), e.problem(), "");
      default -> e;
    };
  }

  private static Reply await(CompletableFuture<Reply> reply) {
    try {
      return reply.get();
    } catch (InterruptedException e) {
      throw Nodes.interrupted(e);
    } catch (ExecutionException e) {
      throw e.getCause() instanceof WeirException cause ? cause
          : new OutcomeUnknownException("sending has failed: " + e.getCause(), RESUME).because(e.getCause());
    }
  }

  /** Takes the replies that have arrived, and waits until at most a number of batches are in flight. */
  private void awaitReplies(int most) {
    try {
      while (inFlight.size() > most || !inFlight.isEmpty() && inFlight.peek().isDone()) {
        Reply reply = await(inFlight.remove());
        reported = new Reply(0, Math.max(reported.height, reply.height), reported.late + reply.late,
            reported.rejected + reply.rejected, reported.resend || reply.resend);
      }
    } catch (WeirException e) {
      failure = e;
      throw e;
    }
  }

  /** Waits until all rows written so far are committed, and verifies that they are. */
  public Receipt flush() {
    checkUsable();
    sendAll(encoder.finish(), null);
    awaitReplies(0);
    if (unconfirmed != null) {
      try {
        long applied = lane.confirm(network.headers().newest(reported.height), unconfirmed);
        network.noteWrite(applied);
        receipt = new Receipt(lane.lastSeq() - start, applied, reported.late, reported.rejected, reported.resend);
        unconfirmed = null;
      } catch (WeirException e) {
        failure = !(e instanceof NodeException) ? e
            : new OutcomeUnknownException("a node has acknowledged the rows, but none has proven them", RESUME)
                .because(e);
        throw failure;
      }
    }
    return receipt;
  }

  /** Flushes, and tells a stream that its watermark need no longer wait for this writer. */
  @Override
  public void close() {
    if (closed || failure != null) {
      return; // a failure has already been thrown
    }
    flush();
    closed = true;
    if (encoder.relation().watermark() != null && lane.lastSeq() > 0 && !lane.isClosed()) {
      Envelope.Part part = lane.next(encoder.definition().version(), 0, Bytes.EMPTY);
      start(part, List.of(part.append(true, false, 0)), Bytes.EMPTY);
      awaitReplies(0);
      network.noteWrite(lane.confirm(network.headers().newest(reported.height), part));
    }
  }

  /** The configuration of a writer. */
  public static final class Builder {
    private static final int MAX_IN_FLIGHT = 16;

    private final Signer signer;
    private final String relation;
    private List<String> columns = List.of();
    private Set<Encoder.Loss> allowed = Set.of();
    private String name;
    private boolean resume;
    private boolean divert;
    private int inFlight = 8;

    Builder(Signer signer, String relation) {
      this.signer = signer;
      this.relation = relation;
    }

    /** Sets the exact names of the columns that rows have. The others are NULL. The default is all. */
    public Builder columns(String... names) {
      columns = List.of(names);
      return this;
    }

    /**
     * Sets the name under which the network counts the rows. Use it in one program at a time. The default is random.
     */
    public Builder name(String writer) {
      name = writer;
      return this;
    }

    /** Sets the losses that rows may have. By default, a value is stored exactly or refused. */
    public Builder allow(Set<Encoder.Loss> losses) {
      allowed = losses;
      return this;
    }

    /** Skips as many writes as the name has rows, for a program that replays its input from the start. */
    public Builder resume() {
      resume = true;
      return this;
    }

    /** Makes a stream put invalid rows into its relation of rejected rows, instead of rejecting their batch. */
    public Builder divertInvalidRows() {
      divert = true;
      return this;
    }

    /** Sets how many batches may be unacknowledged, from 1 to 16. The default is 8. */
    public Builder inFlight(int batches) {
      if (batches < 1 || batches > MAX_IN_FLIGHT) {
        throw new IllegalArgumentException("inFlight must be from 1 to " + MAX_IN_FLIGHT);
      }
      inFlight = batches;
      return this;
    }

    /** Opens the writer. */
    public Writer open() {
      if (resume && name == null) {
        throw new IllegalArgumentException("a writer needs a name to resume");
      }
      return new Writer(this);
    }
  }
}

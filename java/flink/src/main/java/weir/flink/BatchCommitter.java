package weir.flink;

import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import org.apache.flink.api.connector.sink2.Committer;
import org.apache.flink.api.connector.sink2.CommitterInitContext;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import weir.Client;
import weir.Position;
import weir.Relation;
import weir.Writer;
import weir.error.ConflictException;
import weir.error.DataException;
import weir.error.RejectedException;

/**
 * Signs and sends the rows of completed checkpoints. After a restore, it may get rows that were already sent.
 *
 * <p>A stream's watermark waits only for the writers that have sent rows. So parallel subtasks announce themselves in
 * weir_positions, and hold the watermark until all have. None waits for another, which may not have a slot yet.
 */
final class BatchCommitter implements Committer<Commit> {
  /** The source of an announcement, whose rows are WRITING or RESTING. */
  static final String ANNOUNCEMENT = "flink-subtask";
  /** The source of the number of a commit's late rows, where a retry could not count them. */
  static final String LATE = "flink-late";
  private static final long WRITING = 1;
  private static final long RESTING = 0;
  private static final String ONE_JOB = "Give each sink of each job its own sink.name. Without checkpoints, a job that "
      + "was interrupted while it committed can finish only if its rows come in the same order.";
  private static final Logger LOG = LoggerFactory.getLogger(BatchCommitter.class);

  private final WeirSink<?> sink;
  private final int parallelism;
  private final long restored;
  private final Map<String, Client> clients = new HashMap<>();
  /** The last announcement of each part, run and writer. */
  private final Map<List<?>, Long> announced = new HashMap<>();
  /** The parts and runs in which all subtasks are known to have announced themselves. */
  private final Set<List<?>> complete = new HashSet<>();
  /** Whether the sink can read the late rows of each part. */
  private final Map<String, Boolean> readsLate = new HashMap<>();

  BatchCommitter(WeirSink<?> sink, CommitterInitContext context) {
    this.sink = sink;
    parallelism = context.getTaskInfo().getNumberOfParallelSubtasks();
    restored = context.getRestoredCheckpointId().orElse(0);
  }

  @Override
  public void commit(Collection<CommitRequest<Commit>> requests) {
    List<Commit> commits = requests.stream().map(CommitRequest::getCommittable)
        .sorted(Comparator.comparingLong(Commit::epoch)).toList();
    // A restored checkpoint can have more subtasks than the job.
    int subtasks = commits.stream().mapToInt(commit -> subtask(commit.writer()) + 1).reduce(parallelism, Math::max);
    commits.forEach(commit -> send(commit, subtasks));
  }

  private void send(Commit commit, int subtasks) {
    Writer writer = open(commit, commit.writer());
    Relation relation = client(commit).describe(settings(commit).get("relation"));
    boolean shared = subtasks > 1 && relation.watermark() != null;
    List<?> run = List.of(commit.part(), commit.run());
    if (shared && !complete.contains(run)) {
      if (others(commit).size() < subtasks - 1) {
        writer.holdWatermark();
      } else {
        complete.add(run);
      }
    }
    Optional<Position> stored = commit.batches().isEmpty() ? Optional.empty() : writer.position(commit.source());
    OptionalLong since = sink.keepsLate || relation.watermark() == null || commit.batches().isEmpty()
        ? OptionalLong.empty() : heightBefore(commit, stored);
    List<Position> positions = commit.positions(since);
    int sent = stored.map(p -> countSent(commit, positions, p)).orElse(0);
    // Restoring a job with upserts is the way past a duplicate key in its checkpoint.
    boolean replace = sink.upserts && commit.epoch() <= restored;
    Writer.Receipt receipt;
    try {
      writer.send(commit.batches().stream().skip(sent).map(batch -> replace ? batch.asUpserts() : batch).toList(),
          positions.subList(sent, positions.size()));
      receipt = writer.flush();
    } catch (RejectedException e) {
      throw sink.upserts || !e.sqlState().equals("23505") ? e : new RejectedException(e.code(), e.sqlState(),
          e.problem(), "To overwrite rows that have the same primary key, set sink.on-conflict to 'replace', or use "
              + "WeirSink.upserting.");
    }
    report(commit, receipt, since.isEmpty() ? receipt.late()
        : countLate(commit, writer, since.getAsLong(), sent > 0 || receipt.resent()));
    if (shared) {
      announce(commit, writer, subtasks);
    } else if (commit.last()) {
      writer.close(); // only now may a stream's watermark pass this subtask
    }
  }

  private Settings settings(Commit commit) {
    return sink.parts.stream().filter(part -> part.part().equals(commit.part())).findFirst()
        .orElseThrow(() -> new ConflictException("the checkpoint has rows for a part that the sink no longer has",
            "Restore the routing."));
  }

  private Client client(Commit commit) {
    return clients.computeIfAbsent(commit.part(), part -> settings(commit).connect(true));
  }

  /** Another subtask may have used a name since, so its lane is read anew each time. */
  private Writer open(Commit commit, String name) {
    Settings settings = settings(commit);
    Writer.Builder builder = client(commit).writer(settings.get("relation")).name(name).allow(settings.losses());
    return (sink.divert ? builder.divertInvalidRows() : builder).open();
  }

  /**
   * Returns a height between the writer's earlier commits and this one. It is empty if an earlier attempt did not
   * check for late rows, or has gone on to a later commit.
   */
  private OptionalLong heightBefore(Commit commit, Optional<Position> stored) {
    return stored.filter(p -> p.next() >= commit.epoch())
        .map(p -> p.next() == commit.epoch() ? Commit.heightOf(p) : OptionalLong.empty())
        .orElseGet(() -> OptionalLong.of(client(commit).height()));
  }

  /** Returns the number of a commit's late rows. Only the first reply to a batch has it, which a retry lacks. */
  private long countLate(Commit commit, Writer writer, long since, boolean retry) {
    if (!retry) {
      long late = writer.flush().late();
      if (!readsLate.computeIfAbsent(commit.part(), part -> writer.lateRowsAfter(since).isPresent())) {
        writer.store(commit.note(LATE, late));
      }
      return late;
    }
    return writer.position(LATE).filter(p -> p.next() == commit.epoch() && Commit.isOf(p, commit.run()))
        .map(Position::rows).orElseGet(() -> writer.lateRowsAfter(since).orElseThrow(() -> new DataException("22000",
            "it is not known whether rows of " + commit.writer() + " came after the watermark of "
                + settings(commit).get("relation") + ": the reply was lost, and the job cannot read all of the stream",
            "They are stored. Have the stream's owner look for late rows after height " + since + ", which closed "
                + "windows lack, and restore the job with sink.on-late = 'keep'.")));
  }

  /** Fails or warns if results may lack some rows of a commit. */
  private void report(Commit commit, Writer.Receipt receipt, long late) {
    String relation = settings(commit).get("relation");
    if (receipt.rejected() > 0 || late > 0) {
      LOG.warn("{} has diverted {} rows of {}, and {} were late", relation, receipt.rejected(), commit.writer(), late);
    }
    if (late > 0 && !sink.keepsLate) {
      throw new DataException("22000", late + " rows of " + commit.writer() + " came after the watermark of " + relation
          + ". They are stored, but closed windows lack them", "The stream's relation of late rows lists them. "
          + "Increase the watermark's delay. To go on without them in those windows, restore the job with "
          + "sink.on-late = 'keep'. A job that starts anew would write its rows again.");
    }
  }

  /** Returns an announcement of each other subtask. Those that a rescaling has added have another default name. */
  private Collection<Position> others(Commit commit) {
    Settings settings = settings(commit);
    String prefix = settings.get("sink.name") == null ? "" : settings.get("sink.name");
    Map<Integer, Position> found = new HashMap<>();
    client(commit).positions(settings.get("relation"), prefix).stream()
        .filter(p -> p.source().equals(ANNOUNCEMENT) && Commit.isOf(p, commit.run()))
        .forEach(p -> found.put(subtask(p.writer()), p));
    found.remove(subtask(commit.writer()));
    return found.values();
  }

  private static int subtask(String writer) {
    return Integer.parseInt(writer.substring(writer.lastIndexOf('-') + 1));
  }

  /**
   * Stores a change in the state of a subtask. Closing a writer ends its hold, so the last subtask to arrive closes
   * those that rest by then. Each writes before it reads, so one of them sees all.
   */
  private void announce(Commit commit, Writer writer, int subtasks) {
    Long state = commit.last() || commit.batches().isEmpty() ? RESTING : WRITING;
    Long before = announced.put(List.of(commit.part(), commit.run(), commit.writer()), state);
    if (state.equals(before) && !commit.last()) {
      return;
    }
    writer.store(commit.note(ANNOUNCEMENT, state));
    Collection<Position> others = others(commit);
    if (others.size() < subtasks - 1) {
      return;
    }
    others.stream().filter(p -> before == null && p.rows() == RESTING).forEach(p -> release(open(commit, p.writer())));
    if (state == RESTING) {
      release(writer);
    }
  }

  /** Closes a writer that has no rows left to send. Subtasks that arrive together may all try to. */
  private static void release(Writer writer) {
    try {
      writer.close();
    } catch (ConflictException e) {
      LOG.debug("another subtask has closed or resumed {}", writer.name(), e);
    }
  }

  /** Returns how many batches of a commit the network has. */
  private static int countSent(Commit commit, List<Position> positions, Position stored) {
    if (stored.next() < commit.epoch()) {
      return 0;
    } else if (stored.next() > commit.epoch() && Commit.isOf(stored, commit.run())) {
      return positions.size();
    }
    return positions.stream().filter(p -> Commit.isSame(p, stored))
        .map(p -> (int) p.rows()).findFirst().orElseThrow(() -> new ConflictException(
            commit.writer() + " has written other rows than the checkpoint has, so they could be doubled",
            "Start the job from its latest checkpoint or savepoint. " + ONE_JOB));
  }

  @Override
  public void close() {
    clients.values().forEach(Client::close);
  }
}

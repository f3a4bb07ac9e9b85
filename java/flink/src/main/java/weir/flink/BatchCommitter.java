package weir.flink;

import java.util.Arrays;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.apache.flink.api.connector.sink2.Committer;
import weir.Client;
import weir.Position;
import weir.Writer;
import weir.error.ConflictException;

/** Signs and sends the rows of completed checkpoints. After a restore, it may get rows that were already sent. */
final class BatchCommitter implements Committer<Commit> {
  private static final String ONE_JOB = "Use a sink.name in one job at a time. Without checkpoints, a job that was "
      + "interrupted while it committed can finish only if its rows come in the same order.";

  private final WeirSink<?> sink;
  private final Map<String, Client> clients = new HashMap<>();

  BatchCommitter(WeirSink<?> sink) {
    this.sink = sink;
  }

  @Override
  public void commit(Collection<CommitRequest<Commit>> requests) {
    requests.stream().map(CommitRequest::getCommittable).sorted(Comparator.comparingLong(Commit::epoch))
        .forEach(this::send);
  }

  private void send(Commit commit) {
    Settings settings = sink.parts.stream().filter(part -> part.part().equals(commit.part())).findFirst()
        .orElseThrow(() -> new ConflictException("the checkpoint has rows for a part that the sink no longer has",
            "Restore the routing."));
    // Another subtask may have used this name since, so its lane is read anew each time.
    Writer.Builder builder = clients.computeIfAbsent(commit.part(), part -> settings.connect(true))
        .writer(settings.get("relation")).name(commit.writer());
    Writer writer = (sink.divert ? builder.divertInvalidRows() : builder).open();
    List<Position> positions = commit.positions();
    int sent = commit.batches().isEmpty() ? 0
        : writer.position(commit.source()).map(stored -> countSent(commit, positions, stored)).orElse(0);
    writer.send(commit.batches().subList(sent, positions.size()), positions.subList(sent, positions.size()));
    writer.flush();
    if (commit.last()) {
      writer.close(); // only now may a stream's watermark pass this subtask
    }
  }

  /** Returns how many batches of a commit the network has. */
  private static int countSent(Commit commit, List<Position> positions, Position stored) {
    if (stored.next() < commit.epoch()) {
      return 0;
    } else if (stored.next() > commit.epoch() && Commit.isOf(stored, commit.run())) {
      return positions.size();
    }
    return positions.stream().filter(p -> p.next() == stored.next() && Arrays.equals(p.mark(), stored.mark()))
        .map(p -> (int) p.rows()).findFirst().orElseThrow(() -> new ConflictException(
            commit.writer() + " has written other rows than the checkpoint has, so they could be doubled",
            "Start the job from its latest checkpoint or savepoint. " + ONE_JOB));
  }

  @Override
  public void close() {
    clients.values().forEach(Client::close);
  }
}

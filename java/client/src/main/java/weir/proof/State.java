package weir.proof;

import static weir.error.VerificationException.Reason.MALFORMED;
import static weir.error.VerificationException.Reason.PROOF;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.UnaryOperator;
import weir.codec.Bytes;
import weir.codec.Definition;
import weir.codec.In;
import weir.codec.Out;
import weir.error.NodeException;
import weir.error.RejectedException;
import weir.error.SchemaChangedException;
import weir.error.UnsupportedException;
import weir.error.VerificationException;
import weir.error.WeirException;
import weir.proof.Trees.Entry;

/** The state that a verified header signs. All that its methods return is proven: docs/spec/ranges.md#ranges. */
public final class State {
  private static final int MAX_RANGES = 256;
  private static final int MAX_CACHED = 4096;
  private static final int UNCHANGED = 1;
  private static final int ABSENT = 2;
  private static final int ENTRIES = 3;
  private static final int LEAVES = 4;
  private static final int GONE = 5;
  private static final int DIFFERENCE = 6;
  private static final int BLINDED = 7;

  private final Nodes nodes;
  private final Header header;
  private final Header block;
  private final Map<Range, List<Entry>> cache = new ConcurrentHashMap<>();

  State(Nodes nodes, Header header, Header block) {
    this.nodes = nodes;
    this.header = header;
    this.block = block;
  }

  /** Returns the header that signs the state. */
  public Header header() {
    return header;
  }

  /** Returns the header of the last block that the state includes. */
  public Header block() {
    return block;
  }

  public long height() {
    return block.height();
  }

  /**
   * A request for the first page of a range.
   *
   * @param range the range
   * @param most the most entries, or 0 for as many as the node sends
   * @param knownHeight the height of an earlier state, from which the node may send a difference
   * @param knownRoot the root of the unit in that state, or null
   * @param blinded the relation if its blinded tree can prove the range too, or null
   */
  public record Request(Range range, int most, long knownHeight, byte[] knownRoot, Definition blinded) {
    public Request(Range range, int most) {
      this(range, most, 0, null, null);
    }
  }

  /**
   * The start of a range.
   *
   * @param entries the entries below the end
   * @param end the key at which the range continues, or its hi
   * @param root the root of the unit, or null if it does not exist or its blinded tree was read
   * @param changes null, or the changes since the known state in place of the entries
   */
  public record Page(List<Entry> entries, byte[] end, byte[] root, List<Difference.Change> changes) {}

  /**
   * The start of a span.
   *
   * @param rows the rows
   * @param last the greatest offset that the page covers
   */
  public record LogPage(List<Object[]> rows, long last) {}

  private record Part(int kind, byte[] end, long last, byte[] proof, List<byte[]> payloads) {
    static Part read(In in) {
      int kind = in.u8();
      MALFORMED.require(kind >= UNCHANGED && kind <= BLINDED, "an answer has an unknown kind of part");
      return new Part(kind, kind == ENTRIES || kind == BLINDED ? in.blob() : null, kind == LEAVES ? in.i64() : 0,
          kind == UNCHANGED || kind == GONE ? null : in.blob(), kind == LEAVES ? in.repeat(in.u32(), in::blob) : null);
    }
  }

  private record Answer(UnaryOperator<byte[]> rootOf, List<Part> parts) {}

  /** Explains that a node has refused a height. */
  static WeirException gone(long height, RejectedException e) {
    if (e.sqlState().equals("42P01")) { // nodes do not serve the past of a relation that has been dropped
      return new SchemaChangedException(e.problem(), "Start again with a snapshot.").because(e);
    }
    return new NodeException(e.sqlState(), "no node can prove height " + height + ": " + e.problem(),
        "Use a node that keeps that height, or start again with a snapshot.").because(e);
  }

  private Answer ask(Out lists, int count) {
    byte[] body;
    try {
      body = nodes.read("/v1/ranges", new Out().i64(height()).raw(lists.finish()).finish()).body();
    } catch (RejectedException e) {
      throw gone(height(), e);
    }
    return In.all(body, in -> {
      byte[] units = in.blob();
      List<Part> parts = in.list(1, count, () -> Part.read(in));
      if (parts.stream().anyMatch(part -> part.kind == GONE)) {
        throw new NodeException("22023", "the node no longer has the rows",
            "They have expired or been erased, or only other nodes keep them. A snapshot skips those that are lost.");
      }
      boolean needed = units.length > 0 || parts.stream().anyMatch(part -> part.kind != ABSENT);
      return new Answer(needed ? Trees.verifyUnits(units, header.appHash()) : null, parts);
    });
  }

  /** Returns the first pages of one or more of the leading requests. */
  private List<Page> pages(List<Request> requests) {
    Out lists = new Out().u16(requests.size());
    for (Request r : requests) {
      lists.raw(r.blinded == null ? r.range.unit() : Blinding.unit(r.blinded)).blob(r.range.lo()).blob(r.range.hi())
          .u32(r.most).bool(r.knownRoot != null);
      if (r.knownRoot != null) {
        lists.i64(r.knownHeight).raw(r.knownRoot);
      }
    }
    Answer answer = ask(lists.u16(0), requests.size());
    List<Page> pages = new ArrayList<>();
    for (Part part : answer.parts) {
      pages.add(verify(requests.get(pages.size()), part, answer.rootOf));
    }
    return pages;
  }

  public Page page(Request request) {
    return pages(List.of(request)).get(0);
  }

  private Page verify(Request request, Part part, UnaryOperator<byte[]> rootOf) {
    Range range = request.range;
    if (part.kind == ABSENT) {
      Trees.verifyAbsent(part.proof, header.appHash(), range.unit());
      return new Page(List.of(), range.hi(), null, null);
    } else if (part.kind == ENTRIES || part.kind == BLINDED && request.blinded != null) {
      Trees.Proven proven = Trees.decodeRange(part.proof);
      byte[] root = rootOf.apply(part.kind == ENTRIES ? range.unit() : Blinding.unit(request.blinded));
      List<Entry> entries = (part.kind == ENTRIES ? proven : Blinding.unblind(request.blinded, proven))
          .of(range.upTo(part.end), root);
      PROOF.require(Arrays.equals(part.end, range.hi()) || range.contains(part.end) && !entries.isEmpty(),
          "the proven keys are not those that were requested");
      return new Page(entries, part.end, part.kind == ENTRIES ? root : null, null);
    } else if (request.knownRoot == null || part.kind != UNCHANGED && part.kind != DIFFERENCE) {
      throw new VerificationException(PROOF, "an answer does not match its request");
    }
    byte[] root = rootOf.apply(range.unit());
    PROOF.require(part.kind == DIFFERENCE || Arrays.equals(root, request.knownRoot), "the node withholds changes");
    return new Page(List.of(), range.hi(), root,
        part.kind == UNCHANGED ? List.of() : Difference.verify(part.proof, request.knownRoot, root, range));
  }

  /** Returns all entries of a range. */
  public List<Entry> entries(Range range) {
    List<Entry> entries = new ArrayList<>();
    for (Range rest = range; !rest.isEmpty(); ) {
      Page page = page(new Request(rest, 0));
      entries.addAll(page.entries);
      rest = rest.from(page.end);
    }
    return entries;
  }

  /** Is like entries for a small range, which it reads only once. */
  public List<Entry> cached(Range range) {
    List<Entry> entries = cache.get(range);
    return entries != null ? entries : remember(range, entries(range));
  }

  private List<Entry> remember(Range range, List<Entry> entries) {
    if (cache.size() >= MAX_CACHED) {
      cache.clear();
    }
    cache.put(range, entries);
    return entries;
  }

  /** Fetches small ranges in one request, as far as they fit, for {@link #cached}. */
  public void prefetch(Collection<Range> ranges) {
    List<Request> missing = ranges.stream().filter(range -> !cache.containsKey(range)).limit(MAX_RANGES)
        .map(range -> new Request(range, 0)).toList();
    List<Page> pages = missing.isEmpty() ? List.of() : pages(missing);
    for (int i = 0; i < pages.size(); i++) {
      if (Arrays.equals(pages.get(i).end, missing.get(i).range.hi())) {
        remember(missing.get(i).range, pages.get(i).entries);
      }
    }
  }

  /** Returns the first rows of a stream within a span. */
  public LogPage logPage(Definition stream, Log.Span span) {
    if (!stream.option("corrections").isEmpty()) {
      throw new UnsupportedException("the log of \"" + stream.name() + "\" includes rows that were retracted",
          "Read a materialized view of it, or query it through a light node.");
    }
    Answer answer = ask(new Out().u16(0).u16(1).u32(stream.id())
        .u8(span.late() ? Definition.STREAM : Definition.ON_TIME).i64(span.minOffset()).i64(span.maxOffset())
        .i64(span.minHeight()).i64(Long.MAX_VALUE).i64(Long.MIN_VALUE).i64(Long.MAX_VALUE).u8(0), 1);
    Part part = answer.parts.get(0);
    PROOF.require(part.kind == LEAVES, "an answer does not match its request"); // a stream always has its log
    Log.Run run = Log.Run.decode(part.proof);
    PROOF.require(Arrays.equals(run.log().root(), answer.rootOf.apply(Range.unit(Range.LOG, stream.id(), 0))),
        "the leaves do not belong to the signed state");
    PROOF.require(part.last == span.maxOffset()
        || part.last >= span.minOffset() && part.last < Math.min(span.maxOffset(), run.log().next()),
        "the proven offsets are not those that were requested");
    return new LogPage(run.rows(stream, part.payloads, span.offsets(span.minOffset(), part.last)), part.last);
  }

  /**
   * Returns the first part of a span whose rows have neither expired nor been erased, or null if there is none:
   * docs/spec/units.md#stream-retention.
   */
  public Log.Span retained(Definition stream, Log.Span span) {
    byte[] unit = Range.unit(Range.RETENTION);
    byte[] prefix = new Out().u8(0x10).u32(stream.id()).finish();
    List<Entry> segments = page(new Request(Range.prefix(unit, Bytes.concat(prefix, Bytes.of(0))), 1)).entries;
    if (segments.isEmpty()) {
      return null;
    }
    // The values of segments and of erasures both have their first offset behind the end leaf.
    long min = Math.max(span.minOffset(), new In(Bytes.tail(segments.get(0).value(), 8)).i64());
    long max = span.maxOffset();
    for (Entry erasure : cached(Range.prefix(unit, Bytes.concat(prefix, Bytes.of(1))))) {
      In offsets = new In(Bytes.tail(erasure.value(), 8));
      long first = offsets.i64();
      if (first > min) {
        max = Math.min(max, first - 1);
        break;
      }
      min = Math.max(min, offsets.i64());
    }
    return min <= max ? span.offsets(min, max) : null;
  }
}

package nameraft.migrate;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import org.apache.hadoop.util.functional.ConsumerRaisingIOE;

/** Packs consecutive edits into requests of a bounded size. */
final class Batcher {
  enum Origin {
    IMAGE,
    END_OF_IMAGE,
    LOG
  }

  /** An encoded ReplayEdits, with all edits in (from, to]. */
  record Batch(Origin origin, long from, long to, byte[] bytes) {}

  private static final int MAX_EDITS = 500, MAX_BYTES = 128 << 10;

  private final Origin origin;
  private final ConsumerRaisingIOE<Batch> sink;
  private final List<Wire> edits = new ArrayList<>();
  private long from, to, bytes;

  Batcher(Origin origin, long from, ConsumerRaisingIOE<Batch> sink) {
    this.origin = origin;
    this.from = this.to = from;
    this.sink = sink;
  }

  /** Returns the number of the last edit. */
  long last() {
    return to;
  }

  /** Adds the next edit, which is null if it changes nothing. */
  void add(Edit edit) throws IOException {
    if (edits.size() >= MAX_EDITS || bytes >= MAX_BYTES) flush(origin);
    to++;
    if (edit == null) return;
    Wire encoded = edit.encode(to);
    edits.add(encoded);
    bytes += encoded.size();
  }

  void finish() throws IOException {
    flush(origin == Origin.IMAGE ? Origin.END_OF_IMAGE : origin);
  }

  private void flush(Origin as) throws IOException {
    sink.accept(new Batch(as, from, to, new Wire(as, from, to, edits).bytes()));
    edits.clear();
    bytes = 0;
    from = to;
  }
}

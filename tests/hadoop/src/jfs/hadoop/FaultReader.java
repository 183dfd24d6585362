package jfs.hadoop;

import java.io.IOException;
import java.util.Random;
import java.util.concurrent.Callable;
import java.util.concurrent.TimeUnit;
import jfs.hadoop.DataFaults.Check;
import jfs.hadoop.DataFaults.Work;
import org.apache.hadoop.fs.FSDataInputStream;
import org.apache.hadoop.fs.Path;

/** Reads the files that the writers are changing. */
final class FaultReader implements Callable<Void> {
  private final DataFaults test;
  private final boolean slow;
  private final Random random;
  private final byte[] buffer = new byte[100_000];

  /** A slow reader keeps a file open for longer than garbage is kept. */
  FaultReader(DataFaults test, boolean slow, long seed) {
    this.test = test;
    this.slow = slow;
    random = new Random(seed);
  }

  @Override
  public Void call() throws Exception {
    while (!test.stopping) {
      FileVersion changing = slow ? null : test.changing.poll(random.nextInt(400), TimeUnit.MILLISECONDS);
      if (changing != null) {
        for (int n = 0; n < 3; n++) read(changing);
        continue;
      }
      FileVersion version = test.writers.get(random.nextInt(test.writers.size())).latest;
      if (version != null) read(version);
      if (slow) Thread.sleep(300);
    }
    return null;
  }

  private void read(FileVersion known) throws InterruptedException {
    FileVersion version = known;
    while (version.next != null) version = version.next;
    long began = DataFaults.now();
    try (FSDataInputStream in = test.fs.open(new Path(version.path))) {
      if (slow || random.nextBoolean()) readWhole(in, version);
      else readPositions(in, version);
      test.count(slow ? Work.SLOW_READS : Work.READS);
    } catch (IOException e) {
      // The client itself gives up if an empty last block that it has seen was dropped by a recovery.
      boolean blockDropped = String.valueOf(e.getMessage()).startsWith("Blocklist for");
      if (!version.truncatedSince() && !blockDropped) test.error(Check.READS_SUCCEED, began, version, e);
    } catch (RuntimeException e) {
      // The client is not prepared for a file that gets shorter while it is open.
      if (!version.truncatedSince()) test.error(Check.READS_SUCCEED, began, version, e);
    }
  }

  private void readWhole(FSDataInputStream in, FileVersion version) throws IOException, InterruptedException {
    int pauseAt = slow ? random.nextInt(2) : -1;
    int offset = 0;
    for (int n = 0; ; n++) {
      if (n == pauseAt) Thread.sleep(2000 + random.nextInt(10_000));
      int length = in.read(buffer);
      if (length < 0) break;
      if (!compare(version, offset, length)) return;
      offset += length;
    }
    checkEnd(version, offset);
  }

  private void readPositions(FSDataInputStream in, FileVersion version) throws IOException {
    for (int n = 0; n < 3; n++) {
      int promised = version.promised();
      int offset = n == 0 ? Math.max(0, promised - 1) : random.nextInt(promised + 1);
      int length = in.read(offset, buffer, 0, 1 + random.nextInt(buffer.length));
      if (length < 0) checkEnd(version, offset);
      else compare(version, offset, length);
    }
  }

  private void checkEnd(FileVersion version, int end) {
    if (end < version.promisedSince()) test.fail(Check.NO_SHORT_READ, version + " ends at or before " + end);
  }

  private boolean compare(FileVersion version, int offset, int length) {
    for (int i = 0; i < length; i++) {
      if (!version.allows(offset + i, buffer[i])) {
        test.fail(Check.NO_WRONG_BYTE, version + " differs at " + (offset + i));
        return false;
      }
    }
    return true;
  }
}

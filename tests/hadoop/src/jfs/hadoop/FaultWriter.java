package jfs.hadoop;

import java.io.IOException;
import java.io.InputStream;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import java.util.concurrent.Callable;
import jfs.hadoop.DataFaults.Check;
import jfs.hadoop.DataFaults.Work;
import jfs.hadoop.FaultyCluster.Server;
import org.apache.hadoop.fs.FSDataOutputStream;
import org.apache.hadoop.fs.Path;
import org.apache.hadoop.hdfs.DFSOutputStream;
import org.apache.hadoop.hdfs.DistributedFileSystem;
import org.apache.hadoop.hdfs.protocol.DatanodeInfo;

/** Changes one file after the other. Each change ends when the file is closed and has been read back. */
final class FaultWriter implements Callable<Void> {
  private static final int CHANGES_PER_FILE = Integer.getInteger("changes", 6);

  /** Of the present file, for readers. Null until there is one. */
  volatile FileVersion latest;
  /** When the present change began; in the future if there is none. */
  volatile long changeBegan = DataFaults.FUTURE;
  private final DataFaults test;
  private final String name;
  private final Random random;
  private Path path;

  FaultWriter(DataFaults test, String name, long seed) {
    this.test = test;
    this.name = name;
    random = new Random(seed);
  }

  @Override
  public Void call() throws Exception {
    for (int n = 0; !test.stopping; n++) {
      changeBegan = DataFaults.now();
      if (n % CHANGES_PER_FILE == 0) create(new Path("/faults/" + name + "-" + n / CHANGES_PER_FILE));
      else if (latest.bytes.length > 0 && random.nextInt(4) == 0) truncate();
      else append();
      changeBegan = DataFaults.FUTURE;
      Thread.sleep(random.nextInt(300));
    }
    return null;
  }

  private void create(Path newPath) throws Exception {
    path = newPath;
    try (DistributedFileSystem client = test.newClient()) {
      // This needs no data server, so it must not fail.
      FSDataOutputStream out = client.create(path, false, 4096, (short) 3, DataFaults.BLOCK_SIZE);
      latest = new FileVersion(path.toString(), extended(new byte[0]), 0, false);
      write(client, () -> out, 0);
    }
  }

  private void append() throws Exception {
    int length = latest.bytes.length;
    publish(new FileVersion(latest.path, extended(latest.bytes), length, false));
    try (DistributedFileSystem client = test.newClient()) {
      write(client, () -> client.append(path), length);
    }
    test.count(Work.APPENDS);
  }

  private void truncate() throws Exception {
    int length = random.nextInt(latest.bytes.length);
    if (random.nextInt(4) == 0) length -= length % DataFaults.BLOCK_SIZE;
    publish(new FileVersion(latest.path, latest.bytes, length, true));
    // Like create, this must not fail.
    boolean closed = test.fs.truncate(path, length);
    while (!closed) {
      Thread.sleep(200);
      closed = test.fs.isFileClosed(path);
    }
    publish(new FileVersion(latest.path, Arrays.copyOf(latest.bytes, length), length, false));
    readBack();
    test.count(Work.TRUNCATIONS);
  }

  private byte[] extended(byte[] old) {
    int[] limits = {600, 20_000, DataFaults.BLOCK_SIZE, 2 * DataFaults.BLOCK_SIZE};
    byte[] bytes = new byte[old.length + 1 + random.nextInt(limits[random.nextInt(limits.length)])];
    random.nextBytes(bytes);
    System.arraycopy(old, 0, bytes, 0, old.length);
    return bytes;
  }

  private void publish(FileVersion version) {
    latest.next = version;
    latest = version;
  }

  /** Writes the bytes of the latest version from `offset` on. The writer may die at any point, also before the first. */
  private void write(DistributedFileSystem client, Callable<FSDataOutputStream> open, int offset) throws Exception {
    int pieces = 1 + random.nextInt(12);
    boolean dies = random.nextInt(3) == 0;
    boolean closed = false;
    try {
      FSDataOutputStream out = open.call();
      writePieces(out, offset, pieces, dies ? random.nextInt(pieces + 1) : pieces);
      if (!dies) {
        test.changing.offer(latest);
        out.close();
        closed = true;
      }
    } catch (IOException e) {
      test.error(Check.WRITES_SUCCEED, changeBegan, latest, e);
    }
    if (closed) {
      publish(new FileVersion(latest.path, latest.bytes, latest.bytes.length, false));
      test.count(Work.CLOSES);
    } else {
      client.getClient().closeAllFilesBeingWritten(true);
      test.changing.offer(latest);
      recoverLease();
    }
    readBack();
  }

  private void writePieces(FSDataOutputStream out, int offset, int pieces, int limit) throws Exception {
    byte[] bytes = latest.bytes;
    int block = -1;
    int widest = 0;
    int narrowFlushes = 0;
    for (int piece = 0; piece < limit; piece++) {
      Thread.sleep(random.nextInt(400));
      int length = (bytes.length - offset) / (pieces - piece);
      out.write(bytes, offset, length);
      offset += length;
      if (length == 0 || random.nextInt(4) == 0) continue;
      if (block < 0) test.changing.offer(latest);
      List<Server> pipeline = flush(out, offset);
      if (block != (offset - 1) / DataFaults.BLOCK_SIZE) {
        block = (offset - 1) / DataFaults.BLOCK_SIZE;
        widest = 0;
      }
      widest = Math.max(widest, pipeline.size());
      // A single look may fall between the loss of a server and its replacement. No round has three such moments.
      narrowFlushes = pipeline.size() < widest ? narrowFlushes + 1 : 0;
      if (narrowFlushes == 3) test.fail(Check.PIPELINES_ARE_REPAIRED, latest + " had " + widest + " servers");
      corruptIfAsked(pipeline, offset % DataFaults.BLOCK_SIZE);
    }
    Thread.sleep(random.nextInt(600));
  }

  private List<Server> flush(FSDataOutputStream out, int length) throws IOException {
    boolean sync = random.nextInt(3) == 0;
    long began = DataFaults.now();
    if (sync) out.hsync();
    else out.hflush();
    DatanodeInfo[] nodes = ((DFSOutputStream) out.getWrappedStream()).getPipeline();
    List<Server> pipeline = new ArrayList<>();
    for (DatanodeInfo node : nodes == null ? new DatanodeInfo[0] : nodes) {
      pipeline.add(test.cluster.dataServerAt(node.getXferPort()));
    }
    publish(new FileVersion(latest, length, sync, pipeline, began));
    test.count(sync ? Work.SYNCS : Work.FLUSHES);
    return pipeline;
  }

  /**
   * The writer does this, because it knows that its block is not being stored just now. A bit that flips between the
   * last check of a replica and its link into the store would be a fault of the store.
   */
  private void corruptIfAsked(List<Server> pipeline, int blockLength) throws Exception {
    synchronized (test.corruption) {
      Server server = test.corrupting;
      if (server == null || blockLength == 0 || !pipeline.contains(server)) return;
      long block = test.fs.getClient().getLocatedBlocks(latest.path, 0).getLastLocatedBlock().getBlock().getBlockId();
      // The last chunk is special: its checksum changes when it grows.
      int offset = blockLength - 1 - random.nextInt(random.nextBoolean() ? blockLength : Math.min(blockLength, 300));
      if (!server.flipBit(block, offset, random.nextInt(8))) return;
      DataFaults.log("flipped a bit at %d of block %x on %s: %s".formatted(offset, block, server, latest));
      test.count(Work.FLIPPED_BITS);
    }
  }

  /** Asks again only rarely, as HBase does: each call may begin the recovery anew. DataFaults bounds the wait. */
  private void recoverLease() throws Exception {
    for (int n = 0; !(n % 75 == 0 ? test.fs.recoverLease(path) : test.fs.isFileClosed(path)); n++) Thread.sleep(200);
    test.count(Work.RECOVERIES);
  }

  private void readBack() throws Exception {
    int length = (int) test.fs.getFileStatus(path).getLen();
    if (length < latest.promised()) test.fail(Check.NO_LOST_BYTE, latest + " was closed with " + length);
    if (length > latest.bytes.length) test.fail(Check.NO_WRONG_BYTE, latest + " was closed with " + length);
    byte[] expected = Arrays.copyOf(latest.bytes, length);
    publish(new FileVersion(latest.path, expected, length, false));
    test.closedFiles.put(path, DataFaults.digest(expected));
    long began = DataFaults.now();
    try (InputStream in = test.fs.open(path)) {
      int difference = Arrays.mismatch(expected, in.readAllBytes());
      if (difference >= 0) test.fail(Check.NO_WRONG_BYTE, latest + " is closed, and differs at " + difference);
    } catch (IOException e) {
      test.error(Check.READS_SUCCEED, began, latest, e);
    }
  }
}

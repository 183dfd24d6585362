package jfs.hadoop;

import java.io.EOFException;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.EnumSet;
import java.util.List;
import org.apache.hadoop.fs.BlockLocation;
import org.apache.hadoop.fs.CreateFlag;
import org.apache.hadoop.fs.FSDataInputStream;
import org.apache.hadoop.fs.FSDataOutputStream;
import org.apache.hadoop.fs.Path;
import org.apache.hadoop.fs.permission.FsPermission;
import org.apache.hadoop.hdfs.DistributedFileSystem;

/** Calls that write and read the contents of files, for test_differential.py --data. */
final class DataOperations {
  private static final long BLOCK = 1 << 20;
  /** So many streams can be open. */
  private static final int STREAMS = 3;
  private static final int MOST_BYTES = 16 << 20;
  private static final long TIMEOUT = 60_000;

  void addTo(Operations to) {
    writing(to);
    changing(to);
    reading(to);
  }

  private void writing(Operations to) {
    to.add("data.create", 150, (name, draw) -> {
      String path = draw.newDataFile();
      String user = draw.userOf(path);
      boolean overwrite = !draw.oneIn(4);
      short replication = (short) (1 + draw.below(3));
      long block = BLOCK * (1 + draw.below(3));
      int number = draw.oneIn(3) ? draw.below(STREAMS) : -1;
      Writing writing = Writing.draw(draw, false, number >= 0);
      String arguments = path + ", overwrite " + overwrite + ", replication " + replication + ", block " + block + ", " + writing
          + (number < 0 ? ", closed" : ", left open as " + number);
      return new Operation(name, user, arguments, (side, fs) -> write(side, number,
          fs.create(new Path(path), FsPermission.getFileDefault(), overwrite, 4096, replication, block, null), writing));
    });
    to.add("data.append", 100, (name, draw) -> {
      String path = draw.oldFile();
      String user = draw.userOf(path);
      EnumSet<CreateFlag> flags = EnumSet.of(CreateFlag.APPEND);
      if (draw.oneIn(4)) {
        flags.add(CreateFlag.NEW_BLOCK);
      }
      int number = draw.oneIn(4) ? draw.below(STREAMS) : -1;
      Writing writing = Writing.draw(draw, true, number >= 0);
      String arguments = path + ", " + flags + ", " + writing + (number < 0 ? ", closed" : ", left open as " + number);
      return new Operation(name, user, arguments,
          (side, fs) -> write(side, number, fs.append(new Path(path), flags, 4096, null), writing));
    });
    to.add("data.write", 80, (name, draw) -> {
      int number = draw.below(STREAMS);
      Writing writing = Writing.draw(draw, true, true);
      return new Operation(name, Side.SUPERUSER, "stream " + number + ", " + writing, (side, fs) -> {
        FSDataOutputStream stream = side.takeOpen(number);
        if (stream == null || side.isLost(stream)) {
          return ended(stream);
        }
        return write(side, number, stream, writing);
      });
    });
    to.add("data.close", 40, (name, draw) -> {
      int number = draw.below(STREAMS);
      return new Operation(name, Side.SUPERUSER, "stream " + number, (side, fs) -> {
        FSDataOutputStream stream = side.takeOpen(number);
        if (stream == null || side.isLost(stream)) {
          return ended(stream);
        }
        stream.close();
        return "closed";
      });
    });
  }

  /** Writes to a stream, and closes it if no number is given. A stream that fails is forgotten. */
  private static String write(Side side, int number, FSDataOutputStream stream, Writing writing) throws IOException {
    String position = "at " + writing.to(stream);
    if (number >= 0) {
      side.keepOpen(number, stream);
      return position + ", open";
    }
    stream.close();
    return position + ", closed";
  }

  /** A writer that has lost its file must get to know it when it closes the file, at the latest. */
  private static String ended(FSDataOutputStream stream) {
    if (stream == null) {
      return "no stream";
    }
    try {
      stream.close();
      return "lost, but closed";
    } catch (IOException e) {
      return "lost";
    }
  }

  private void changing(Operations to) {
    to.add("data.truncate", 60, (name, draw) -> {
      String path = draw.oldFile();
      String user = draw.userOf(path);
      // Both sides have the same length, so they cut at the same place.
      int thousandths = draw.below(1001);
      boolean blocks = draw.oneIn(4);
      return new Operation(name, user, path + ", to " + thousandths + "/1000" + (blocks ? ", rounded to a block" : ""), (side, fs) -> {
        var status = fs.getFileStatus(new Path(path));
        long length = status.getLen() * thousandths / 1000;
        if (blocks && !status.isDirectory()) {
          length -= length % status.getBlockSize();
        }
        side.truncate(fs, new Path(path), length);
        waitUntilClosed(side, path);
        return "to " + length;
      });
    });
    to.add("data.concat", 25, (name, draw) -> {
      String target = draw.oldFile();
      String user = draw.userOf(target);
      List<Writing> parts = new ArrayList<>();
      for (int i = draw.below(3); i >= 0; i--) {
        parts.add(Writing.draw(draw, false, false));
      }
      return new Operation(name, user, target + ", " + parts, (side, fs) -> {
        List<Path> sources = new ArrayList<>();
        for (Writing part : parts) {
          Path source = new Path(target + ".part" + sources.size());
          // An earlier call may have left one, because concat was refused.
          fs.delete(source, false);
          try (FSDataOutputStream stream = fs.create(source, FsPermission.getFileDefault(), false, 4096, (short) 1, BLOCK, null)) {
            part.to(stream);
          }
          sources.add(source);
        }
        fs.concat(new Path(target), sources.toArray(new Path[0]));
        return null;
      });
    });
    to.add("data.recoverLease", 12, (name, draw) -> {
      String path = draw.oldFile();
      String user = draw.userOf(path);
      return new Operation(name, user, path, (side, fs) -> {
        long deadline = System.currentTimeMillis() + TIMEOUT;
        while (!fs.recoverLease(new Path(path))) {
          if (System.currentTimeMillis() > deadline) {
            return "not closed in time";
          }
          Thread.sleep(50);
        }
        return "closed, length " + fs.getFileStatus(new Path(path)).getLen();
      });
    });
  }

  private static void waitUntilClosed(Side side, String path) throws Exception {
    long deadline = System.currentTimeMillis() + TIMEOUT;
    while (!side.as(Side.SUPERUSER).isFileClosed(new Path(path))) {
      if (System.currentTimeMillis() > deadline) {
        throw new IOException("the last block was not cut in time");
      }
      Thread.sleep(20);
    }
  }

  private void reading(Operations to) {
    to.add("data.read", 60, (name, draw) -> {
      String path = draw.oldFile();
      String user = draw.userOf(path);
      return new Operation(name, user, path, (side, fs) -> contents(fs, new Path(path)));
    });
    to.add("data.readRanges", 60, (name, draw) -> {
      String path = draw.oldFile();
      String user = draw.userOf(path);
      int[] places = {draw.below(1100), draw.below(1100), draw.below(1100), draw.below(1100)};
      int[] lengths = {draw.below(2000), draw.below(200_000), draw.below(2000), 1 + draw.below(2_000_000)};
      boolean verified = !draw.oneIn(4);
      String arguments = path + ", " + Arrays.toString(places) + "/1000, " + Arrays.toString(lengths)
          + " bytes" + (verified ? "" : ", checksums not verified");
      return new Operation(name, user, arguments, (side, fs) -> readRanges(fs, new Path(path), places, lengths, verified));
    });
    to.add("data.getFileChecksum", 30, (name, draw) -> {
      String path = draw.oldFile();
      String user = draw.userOf(path);
      boolean composite = draw.coin();
      int thousandths = draw.oneIn(3) ? draw.below(1100) : 1000;
      return new Operation(name, user, path + (composite ? ", composite" : "") + ", of " + thousandths + "/1000", (side, fs) -> {
        long length = fs.getFileStatus(new Path(path)).getLen() * thousandths / 1000;
        return (composite ? side.withCompositeChecksums() : fs).getFileChecksum(new Path(path), length);
      });
    });
    to.add("data.getFileBlockLocations", 20, (name, draw) -> {
      String path = draw.oldFile();
      String user = draw.userOf(path);
      return new Operation(name, user, path, (side, fs) -> {
        StringBuilder out = new StringBuilder();
        for (BlockLocation location : fs.getFileBlockLocations(new Path(path), 0, Long.MAX_VALUE)) {
          out.append(location.getOffset()).append('+').append(location.getLength())
              .append(location.getHosts().length > 0 && location.getNames().length > 0 ? "" : " nowhere")
              .append(location.isCorrupt() ? " corrupt" : "").append("; ");
        }
        return out;
      });
    });
  }

  /** Length and digest of all that readers see. */
  static String contents(DistributedFileSystem fs, Path path) throws IOException {
    try (FSDataInputStream in = fs.open(path)) {
      return LocalFiles.summary(in.readNBytes(MOST_BYTES));
    }
  }

  /** By each way of reading in turn: from a position, whole from a position, after a seek, and whole after a seek. */
  private static String readRanges(DistributedFileSystem fs, Path path, int[] places, int[] lengths, boolean verified)
      throws IOException {
    StringBuilder out = new StringBuilder();
    long size = fs.getFileStatus(path).getLen();
    if (!verified) {
      fs.setVerifyChecksum(false);
    }
    try (FSDataInputStream in = fs.open(path)) {
      for (int i = 0; i < places.length; i++) {
        long position = size * places[i] / 1000;
        byte[] bytes = new byte[lengths[i]];
        try {
          switch (i) {
            case 0 -> bytes = Arrays.copyOf(bytes, Math.max(0, readAll(in, position, bytes)));
            case 1 -> in.readFully(position, bytes);
            case 2 -> {
              in.seek(position);
              bytes = in.readNBytes(bytes.length);
            }
            default -> {
              in.seek(position);
              in.readFully(bytes);
            }
          }
          out.append(LocalFiles.summary(bytes));
        } catch (EOFException e) {
          out.append(e.getMessage());
        }
        out.append("; ");
      }
    } finally {
      fs.setVerifyChecksum(true);
    }
    return out.toString();
  }

  /** As many reads from positions as it takes: each may return less than there is. */
  private static int readAll(FSDataInputStream in, long position, byte[] bytes) throws IOException {
    int read = 0;
    while (read < bytes.length) {
      int more = in.read(position + read, bytes, read, bytes.length - read);
      if (more < 0) {
        break;
      }
      read += more;
    }
    return read;
  }
}

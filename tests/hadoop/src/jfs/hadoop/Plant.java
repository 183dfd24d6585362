package jfs.hadoop;

import java.io.IOException;
import org.apache.hadoop.fs.FSDataInputStream;
import org.apache.hadoop.fs.FSDataOutputStream;
import org.apache.hadoop.fs.FileStatus;
import org.apache.hadoop.fs.LocatedFileStatus;
import org.apache.hadoop.fs.Path;
import org.apache.hadoop.fs.RemoteIterator;
import org.apache.hadoop.fs.permission.FsPermission;
import org.apache.hadoop.hdfs.DistributedFileSystem;

/** A difference made on purpose on the second side alone, to see that the comparison finds it. */
enum Plant {
  NONE,
  /** A mode changes that nobody asked about: only the trees can tell. */
  MODE,
  /** A time is lost. */
  TIME,
  /** A message of an exception has another word in it. */
  MESSAGE,
  /** A call answers true where the reference answers false. */
  RESULT,
  /** One bit of a file is another one. */
  CONTENT;

  /** What the second side is made to answer. */
  String answer(String outcome) {
    return switch (this) {
      case MESSAGE -> outcome.startsWith("ok ") ? outcome : outcome.replace("does not exist", "is missing");
      case RESULT -> outcome.equals("ok false") ? "ok true" : outcome;
      default -> outcome;
    };
  }

  /** Corrupts the second side once; returns whether there was anything to corrupt. */
  boolean corrupt(Side side) throws Exception {
    if (this == MESSAGE || this == RESULT) {
      return true;
    }
    DistributedFileSystem fs = side.as(Side.SUPERUSER);
    if (this == CONTENT) {
      return flipBit(fs);
    }
    for (FileStatus status : fs.listStatus(new Path("/"))) {
      if (this == MODE) {
        fs.setPermission(status.getPath(), new FsPermission((short) (status.getPermission().toShort() ^ 1)));
      } else {
        fs.setTimes(status.getPath(), 987_654_321_000L, -1);
      }
      return true;
    }
    return false;
  }

  /** Writes a file anew, with another first byte. All that can be seen without reading it stays. */
  private static boolean flipBit(DistributedFileSystem fs) throws IOException {
    for (RemoteIterator<LocatedFileStatus> files = fs.listFiles(new Path("/"), true); files.hasNext(); ) {
      FileStatus status = files.next();
      Path path = status.getPath();
      if (status.getLen() == 0 || !fs.isFileClosed(path)) {
        continue;
      }
      byte[] bytes;
      try (FSDataInputStream in = fs.open(path)) {
        bytes = in.readAllBytes();
      }
      bytes[0] ^= 1;
      try (FSDataOutputStream out = fs.create(path, true, 4096, status.getReplication(), status.getBlockSize())) {
        out.write(bytes);
      }
      fs.setPermission(path, status.getPermission());
      fs.setOwner(path, status.getOwner(), status.getGroup());
      fs.setTimes(path, status.getModificationTime(), status.getAccessTime());
      return true;
    }
    return false;
  }
}

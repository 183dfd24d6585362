package nameraft.migrate;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import org.apache.hadoop.thirdparty.protobuf.CodedInputStream;
import org.apache.hadoop.util.StringUtils;

/** A decoded MigrationPage (core/ns/api/migration.h). */
final class Status {
  enum Phase {
    NONE,
    LOADING,
    FOLLOWING,
    CUTTING_OVER,
    ABORTING,
    DONE
  }

  record Missing(long file, long index, long id, long offset, long bytes) {}

  record Unfinished(long id, String path, boolean open, List<Missing> blocks) {}

  final Phase phase;
  final String source, blockPool;
  final long id, txid, loaded, attempt, files, openFiles, blocks, bytes, copiedBlocks, copiedBytes;
  final long began, next;
  final boolean unmirrored;
  final List<Unfinished> page = new ArrayList<>();

  Status(CodedInputStream in) throws IOException {
    if (in.readUInt32() != Masters.VERSION)
      throw new Refusal("use the 'nameraft' of the masters' release");
    phase = Phase.values()[in.readUInt32()];
    id = in.readUInt64();
    source = in.readString();
    blockPool = in.readString();
    txid = in.readUInt64();
    loaded = in.readUInt64();
    attempt = in.readUInt64();
    for (int i = 0; i < 2; i++) in.readUInt64(); // owner, lineage
    files = in.readUInt64();
    openFiles = in.readUInt64();
    blocks = in.readUInt64();
    bytes = in.readUInt64();
    copiedBlocks = in.readUInt64();
    copiedBytes = in.readUInt64();
    in.readUInt64(); // copying_millis
    began = in.readUInt64();
    for (int i = 0; i < 3; i++) in.readUInt64(); // replayed, copied, ended
    unmirrored = in.readBool();
    for (int left = in.readUInt32(); left > 0; left--) {
      var file = new Unfinished(in.readUInt64(), in.readString(), in.readBool(), new ArrayList<>());
      for (int missing = in.readUInt32(); missing > 0; missing--) {
        file.blocks()
            .add(
                new Missing(
                    in.readUInt64(),
                    in.readUInt64(),
                    in.readUInt64(),
                    in.readUInt64(),
                    in.readUInt64()));
      }
      page.add(file);
    }
    next = in.readUInt64();
  }

  @Override
  public String toString() {
    return "transaction %d; copied %,d blocks (%s), to go %,d (%s); %,d files are open"
        .formatted(
            txid,
            copiedBlocks,
            StringUtils.byteDesc(copiedBytes),
            blocks,
            StringUtils.byteDesc(bytes),
            openFiles);
  }
}

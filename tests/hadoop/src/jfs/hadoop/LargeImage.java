package jfs.hadoop;

import java.io.IOException;
import java.util.EnumSet;
import org.apache.hadoop.conf.Configuration;
import org.apache.hadoop.fs.CreateFlag;
import org.apache.hadoop.fs.permission.FsPermission;
import org.apache.hadoop.hdfs.HdfsConfiguration;
import org.apache.hadoop.hdfs.protocol.ClientProtocol;
import org.apache.hadoop.hdfs.protocol.HdfsConstants;
import org.apache.hadoop.hdfs.server.namenode.EditLogFileOutputStream;
import org.apache.hadoop.hdfs.server.namenode.NameNode;
import org.apache.hadoop.io.EnumSetWritable;

/**
 * {@code LargeImage FILES}: adds empty files to the image of a stopped NameNode, without the cost
 * of RPCs.
 */
public final class LargeImage {
  private LargeImage() {}

  public static void main(String[] arguments) throws IOException {
    Configuration conf = new HdfsConfiguration();
    conf.setBoolean("dfs.namenode.enable.retrycache", false);
    conf.setBoolean("dfs.namenode.edits.asynclogging", false);
    conf.setBoolean("dfs.namenode.edits.noeditlogchannelflush", false);
    EditLogFileOutputStream.setShouldSkipFsyncForTesting(true);
    ClientProtocol server = new NameNode(conf).getRpcServer();
    for (int i = 0; i < Integer.parseInt(arguments[0]); i++) {
      String path = "/empty/" + i / 10_000 + "/" + i / 100 + "/part-" + i;
      long id =
          server
              .create(
                  path,
                  FsPermission.getFileDefault(),
                  "filler",
                  new EnumSetWritable<>(EnumSet.of(CreateFlag.CREATE)),
                  true,
                  (short) 1,
                  1 << 27,
                  null,
                  null,
                  null)
              .getFileId();
      server.complete(path, "filler", null, id);
    }
    server.setSafeMode(HdfsConstants.SafeModeAction.SAFEMODE_ENTER, false);
    server.saveNamespace(0, 0);
    Runtime.getRuntime().halt(0);
  }
}

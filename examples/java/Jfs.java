package nameraft;

import java.io.IOException;
import java.net.URI;
import java.net.URISyntaxException;
import org.apache.hadoop.conf.Configuration;
import org.apache.hadoop.fs.DelegateToFileSystem;
import org.apache.hadoop.fs.Options.Rename;
import org.apache.hadoop.fs.Path;
import org.apache.hadoop.hdfs.DistributedFileSystem;

/**
 * Makes jfs:// paths work in Hadoop's FileContext, whose own class for HDFS accepts only the scheme hdfs.
 *
 * <p>Set fs.AbstractFileSystem.jfs.impl=nameraft.Jfs. ../README.md says how to build the jar.
 */
public final class Jfs extends DelegateToFileSystem {
  public Jfs(URI uri, Configuration conf) throws IOException, URISyntaxException {
    super(uri, new WithoutDefaultPort(), conf, uri.getScheme(), false);
  }

  /** The inherited method deletes the target and then renames. Commit protocols need the single atomic call. */
  @Override
  public void renameInternal(Path source, Path target, boolean overwrite) throws IOException {
    checkPath(source);
    checkPath(target);
    ((DistributedFileSystem) fsImpl).rename(source, target, overwrite ? Rename.OVERWRITE : Rename.NONE);
  }

  /** FileContext would add the default port to the name of a nameservice, which then names another file system. */
  private static final class WithoutDefaultPort extends DistributedFileSystem {
    @Override
    protected int getDefaultPort() {
      return 0;
    }
  }
}

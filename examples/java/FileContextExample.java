import java.util.EnumSet;
import org.apache.hadoop.fs.CreateFlag;
import org.apache.hadoop.fs.FileContext;
import org.apache.hadoop.fs.FileStatus;
import org.apache.hadoop.fs.Options.Rename;
import org.apache.hadoop.fs.Path;
import org.apache.hadoop.fs.RemoteIterator;
import org.apache.hadoop.fs.permission.FsPermission;

/**
 * Makes a directory with a file in it, renames the file, lists the directory and deletes it.
 *
 * <p>Java compiles it by itself: {@code java -cp "CONFIGURATION:$(hadoop classpath)" FileContextExample.java DIRECTORY}.
 * CONFIGURATION is the directory with core-site.xml and hdfs-site.xml.
 */
public final class FileContextExample {
  private FileContextExample() {}

  public static void main(String[] arguments) throws Exception {
    FileContext files = FileContext.getFileContext();
    Path directory = new Path(arguments[0]);
    files.mkdir(directory, FsPermission.getDirDefault(), true);
    Path unfinished = new Path(directory, "unfinished");
    files.create(unfinished, EnumSet.of(CreateFlag.CREATE)).close();
    files.rename(unfinished, new Path(directory, "finished"), Rename.NONE);
    RemoteIterator<FileStatus> entries = files.listStatus(directory);
    while (entries.hasNext()) {
      System.out.println(entries.next().getPath());
    }
    files.delete(directory, true);
  }
}

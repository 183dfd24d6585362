package nameraft.migrate;

import static org.junit.Assert.assertArrayEquals;
import static org.junit.Assert.assertEquals;
import static org.junit.Assert.assertNull;

import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import org.junit.Rule;
import org.junit.Test;
import org.junit.rules.TemporaryFolder;

public final class SpoolTest {
  @Rule public final TemporaryFolder folder = new TemporaryFolder();

  private Spool open() throws IOException {
    return new Spool(folder.getRoot());
  }

  private static Batcher.Batch batch(long from, long to) {
    return new Batcher.Batch(Batcher.Origin.LOG, from, to, new Wire(from, to).bytes());
  }

  @Test
  public void batchesOutliveTheProcessInOrder() throws IOException {
    open().add(batch(9, 10));
    open().add(batch(10, 200));
    Spool spool = open();
    assertEquals(200, spool.last());
    assertArrayEquals(batch(9, 10).bytes(), spool.first().bytes());
    spool.remove(9, 10);
    assertEquals(10, open().first().from());
    spool.remove(10, 200);
    assertNull(spool.first());
    assertEquals(0, open().last());
  }

  @Test
  public void aBatchThatIsFetchedAgainReplacesTheEarlierOne() throws IOException {
    Spool spool = open();
    spool.add(batch(0, 200));
    spool.add(batch(0, 300));
    assertArrayEquals(new String[] {"0-300"}, folder.getRoot().list());
    spool.add(batch(0, 300));
    spool.remove(0, 200);
    assertEquals(300, spool.first().to());
  }

  @Test
  public void aTornBatchIsDropped() throws IOException {
    open().add(batch(0, 5));
    open().add(batch(5, 8));
    Path torn = new File(folder.getRoot(), "0-5").toPath();
    Files.write(torn, Arrays.copyOf(Files.readAllBytes(torn), (int) Files.size(torn) - 1));
    assertEquals(5, open().first().from());
  }
}

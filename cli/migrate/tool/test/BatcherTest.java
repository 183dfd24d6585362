package nameraft.migrate;

import static org.junit.Assert.assertArrayEquals;
import static org.junit.Assert.assertEquals;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import nameraft.migrate.Batcher.Batch;
import nameraft.migrate.Batcher.Origin;
import org.junit.Test;

public final class BatcherTest {
  private final List<Batch> batches = new ArrayList<>();

  /** Returns the origin and range of each batch. */
  private List<String> pack(Origin origin, int count, Edit edit) throws IOException {
    Batcher batcher = new Batcher(origin, 10, batches::add);
    for (int i = 0; i < count; i++) batcher.add(edit);
    batcher.finish();
    return batches.stream().map(one -> one.origin() + " " + one.from() + "-" + one.to()).toList();
  }

  @Test
  public void onlyTheLastBatchEndsTheImage() throws IOException {
    assertEquals(
        List.of("IMAGE 10-510", "END_OF_IMAGE 510-1010"),
        pack(Origin.IMAGE, 1000, new Edit("/a").delete()));
  }

  @Test
  public void aResumedLoadEndsTheImageEvenIfNothingIsLeft() throws IOException {
    assertEquals(List.of("END_OF_IMAGE 10-10"), pack(Origin.IMAGE, 0, null));
  }

  @Test
  public void largeEditsMakeShortBatches() throws IOException {
    assertEquals(
        List.of("LOG 10-12", "LOG 12-13"),
        pack(Origin.LOG, 3, new Edit("/" + "a".repeat(100_000)).delete()));
  }

  @Test
  public void editsWithoutEffectOnlyAdvanceTheTxid() throws IOException {
    assertEquals(List.of("LOG 10-2010"), pack(Origin.LOG, 2000, null));
    assertArrayEquals(new Wire(Origin.LOG, 10, 2010, List.of()).bytes(), batches.get(0).bytes());
  }
}

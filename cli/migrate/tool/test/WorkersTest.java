package nameraft.migrate;

import static org.junit.Assert.assertEquals;
import static org.junit.Assert.assertSame;
import static org.junit.Assert.assertThrows;

import java.io.IOException;
import java.util.concurrent.atomic.AtomicInteger;
import org.apache.hadoop.conf.Configuration;
import org.junit.Test;

public final class WorkersTest {
  private final Workers workers = new Workers(new Configuration(false));

  @Test
  public void closeWaitsForAllTasks() throws IOException {
    AtomicInteger done = new AtomicInteger();
    for (int i = 0; i < 100; i++) {
      workers.run(
          () -> {
            Main.sleep(5);
            done.incrementAndGet();
          });
    }
    workers.close();
    assertEquals(100, done.get());
  }

  @Test
  public void aRefusalStaysARefusal() throws IOException {
    Refusal refusal = new Refusal("no");
    workers.run(
        () -> {
          throw refusal;
        });
    assertSame(refusal, assertThrows(IOException.class, workers::close));
  }

  @Test
  public void anErrorIsNotLost() throws IOException {
    Error error = new NoClassDefFoundError();
    workers.run(
        () -> {
          throw error;
        });
    assertSame(error, assertThrows(IOException.class, workers::close).getCause());
  }
}

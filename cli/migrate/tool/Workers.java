package nameraft.migrate;

import java.io.Closeable;
import java.io.IOException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicReference;
import org.apache.hadoop.conf.Configuration;
import org.apache.hadoop.util.functional.InvocationRaisingIOE;

/** Runs a bounded number of tasks at a time. The first failure surfaces in run or close. */
final class Workers implements Closeable {
  private final ExecutorService pool;
  private final Semaphore free;
  private final int places;
  private final AtomicReference<IOException> failure = new AtomicReference<>();

  Workers(Configuration conf) {
    int threads = conf.getInt("nameraft.threads", 16);
    pool = Executors.newFixedThreadPool(threads);
    places = 2 * threads;
    free = new Semaphore(places);
  }

  void run(InvocationRaisingIOE task) throws IOException {
    rethrow();
    free.acquireUninterruptibly();
    pool.execute(
        () -> {
          try {
            task.apply();
          } catch (Throwable e) {
            failure.compareAndSet(
                null, e instanceof IOException known ? known : new IOException(e));
          } finally {
            free.release();
          }
        });
  }

  /** Waits for all tasks so far. */
  void await() throws IOException {
    free.acquireUninterruptibly(places);
    free.release(places);
    rethrow();
  }

  @Override
  public void close() throws IOException {
    pool.shutdown();
    await();
  }

  private void rethrow() throws IOException {
    IOException first = failure.getAndSet(null);
    if (first != null) throw first;
  }
}

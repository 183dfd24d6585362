package nameraft.migrate;

import java.io.IOException;

/** An error that waiting will not cure. Any other IOException may pass. */
public final class Refusal extends IOException {
  public Refusal(String format, Object... arguments) {
    super(format.formatted(arguments));
  }
}

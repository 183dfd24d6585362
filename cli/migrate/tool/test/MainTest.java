package nameraft.migrate;

import static org.junit.Assert.assertEquals;

import java.io.IOException;
import java.nio.file.NoSuchFileException;
import org.junit.Test;

public final class MainTest {
  @Test
  public void anErrorNamesItsRootCause() {
    Throwable cause = new IllegalStateException(new NoSuchFileException("/truststore"));
    assertEquals(
        "no login: java.nio.file.NoSuchFileException: /truststore",
        Main.describe(new IOException("no login", cause)));
  }

  @Test
  public void aCauseIsNotRepeated() {
    Throwable cause = new IOException("denied\n\tat NameNode.java");
    assertEquals("call: denied", Main.describe(new IOException("call: denied", cause)));
  }
}

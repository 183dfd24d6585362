package nameraft.migrate;

import static org.junit.Assert.assertEquals;

import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import org.junit.Test;

/** The encodings of docs/internals/formats/migration.md. */
public final class WireTest {
  private static String hex(Object... fields) {
    return HexFormat.of().formatHex(new Wire(fields).bytes());
  }

  @Test
  public void numbersAreUnsignedVarints() {
    assertEquals("00" + "7f" + "8001" + "8080808010", hex(0, 127, 128, 1L << 32));
    assertEquals("ffffffffffffffffff01", hex(-1));
    assertEquals("0100" + "06", hex(true, false, Masters.Step.ABORT));
  }

  @Test
  public void theLengthOfAStringCountsBytes() {
    assertEquals("032fc3a4" + "00" + "01ff", hex("/ä", "", new byte[] {-1}));
  }

  @Test
  public void listsHaveACountAndNestedMessagesNone() {
    assertEquals("020709" + "00" + "0105", hex(List.of(7, 9), Optional.empty(), Optional.of(5)));
    assertEquals("01" + "0203", hex(List.of(new Wire(2, 3))));
  }
}

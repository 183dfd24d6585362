package nameraft.migrate;

import java.io.ByteArrayOutputStream;
import java.nio.charset.StandardCharsets;
import java.util.Collection;
import java.util.Optional;

/** Encodes the messages of docs/internals/formats/migration.md. */
final class Wire {
  private final ByteArrayOutputStream out = new ByteArrayOutputStream();

  /** A field is a number, boolean, enum, string, byte array, list, Optional, or a nested Wire. */
  Wire(Object... fields) {
    for (Object field : fields) put(field);
  }

  byte[] bytes() {
    return out.toByteArray();
  }

  int size() {
    return out.size();
  }

  private void put(Object field) {
    if (field instanceof Number number) {
      long rest = number.longValue();
      for (; rest >>> 7 != 0; rest >>>= 7) out.write((int) rest | 0x80);
      out.write((int) rest);
    } else if (field instanceof Boolean flag) {
      put(flag ? 1 : 0);
    } else if (field instanceof Enum<?> choice) {
      put(choice.ordinal());
    } else if (field instanceof String text) {
      put(text.getBytes(StandardCharsets.UTF_8));
    } else if (field instanceof byte[] bytes) {
      put(bytes.length);
      out.writeBytes(bytes);
    } else if (field instanceof Collection<?> list) {
      put(list.size());
      list.forEach(this::put);
    } else if (field instanceof Optional<?> optional) {
      put(optional.stream().toList());
    } else {
      out.writeBytes(((Wire) field).bytes());
    }
  }
}

package weir.codec;

import com.google.protobuf.ByteString;
import com.google.protobuf.CodedInputStream;
import com.google.protobuf.CodedOutputStream;
import com.google.protobuf.WireFormat;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.List;
import weir.error.VerificationException;

/** Builds a Protocol Buffers message. Fields must be added in ascending order; default values are omitted. */
public final class Proto {
  private final ByteString.Output bytes = ByteString.newOutput();
  private final CodedOutputStream out = CodedOutputStream.newInstance(bytes, 64);

  private interface Write {
    void run() throws IOException;
  }

  private Proto when(boolean present, Write write) {
    try {
      if (present) {
        write.run();
      }
      return this;
    } catch (IOException e) {
      throw new UncheckedIOException(e); // the output is in memory
    }
  }

  public Proto number(int field, long n) {
    return when(n != 0, () -> out.writeUInt64(field, n));
  }

  public Proto signed(int field, long n) {
    return when(n != 0, () -> out.writeSInt64(field, n));
  }

  public Proto fixed(int field, long n) {
    return when(n != 0, () -> out.writeSFixed64(field, n));
  }

  public Proto flag(int field, boolean set) {
    return number(field, set ? 1 : 0);
  }

  public Proto bytes(int field, byte[] value) {
    return when(value.length > 0, () -> out.writeByteArray(field, value));
  }

  public Proto text(int field, String value) {
    return bytes(field, Bytes.utf8(value));
  }

  /** Adds a nested message, even an empty one, unless it is null. */
  public Proto message(int field, byte[] value) {
    return when(value != null, () -> out.writeByteArray(field, value));
  }

  public byte[] finish() {
    return when(true, out::flush).bytes.toByteString().toByteArray();
  }

  /** Returns the occurrences of a field in a message, each a Long or a byte[]. */
  public static List<Object> read(byte[] message, int field) {
    try {
      List<Object> values = new ArrayList<>();
      CodedInputStream in = CodedInputStream.newInstance(message);
      for (int tag = in.readTag(); tag != 0; tag = in.readTag()) {
        Object value = WireFormat.getTagWireType(tag) == WireFormat.WIRETYPE_VARINT ? (Object) in.readUInt64()
            : in.readByteArray();
        if (WireFormat.getTagFieldNumber(tag) == field) {
          values.add(value);
        }
      }
      return values;
    } catch (IOException e) {
      throw new VerificationException(VerificationException.Reason.MALFORMED, "a header is invalid").because(e);
    }
  }

  public static byte[] readBytes(byte[] message, int field) {
    return read(message, field).stream().filter(byte[].class::isInstance).map(byte[].class::cast).findFirst()
        .orElse(Bytes.EMPTY);
  }

  public static long readNumber(byte[] message, int field) {
    return read(message, field).stream().filter(Long.class::isInstance).map(Long.class::cast).findFirst().orElse(0L);
  }
}

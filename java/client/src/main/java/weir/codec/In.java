package weir.codec;

import static java.nio.charset.StandardCharsets.UTF_8;
import static weir.error.VerificationException.Reason.MALFORMED;

import java.math.BigInteger;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.function.Function;
import java.util.function.Supplier;

/** Reads the notation of docs/spec/README.md from untrusted bytes. No count allocates more than the input has. */
public final class In {
  private final byte[] bytes;
  private int at;

  public In(byte[] bytes) {
    this.bytes = bytes;
  }

  /** Applies a decoder, which must consume all bytes. */
  public static <T> T all(byte[] bytes, Function<In, T> decoder) {
    In in = new In(bytes);
    T result = decoder.apply(in);
    MALFORMED.require(in.remaining() == 0, "a message has trailing bytes");
    return result;
  }

  public int remaining() {
    return bytes.length - at;
  }

  public int peek() {
    MALFORMED.require(at < bytes.length, "a message is truncated");
    return bytes[at] & 0xff;
  }

  public int u8() {
    int b = peek();
    at++;
    return b;
  }

  public boolean bool() {
    MALFORMED.require(peek() <= 1, "a flag is neither 0 nor 1");
    return u8() == 1;
  }

  public int u16() {
    return u8() << 8 | u8();
  }

  public int u32() {
    return u16() << 16 | u16();
  }

  public long i64() {
    return (long) u32() << 32 | u32() & 0xffffffffL;
  }

  /** Reads a height, an offset or a size. */
  public long count64() {
    long n = i64();
    MALFORMED.require(n >= 0, "a count is negative");
    return n;
  }

  public long littleEndian(int width) {
    long n = 0;
    for (int i = 0; i < width; i++) {
      n |= (long) u8() << 8 * i;
    }
    return n;
  }

  public long varint() {
    long n = 0;
    for (int shift = 0; ; shift += 7) {
      int b = u8();
      MALFORMED.require((shift < 63 || b == 1) && (b != 0 || shift == 0), "a varint is invalid");
      n |= (long) (b & 0x7f) << shift;
      if (b < 0x80) {
        return n;
      }
    }
  }

  /** Reads a varint that fits an int. */
  public int count() {
    long n = varint();
    MALFORMED.require(n >= 0 && n <= Integer.MAX_VALUE, "a count is out of range");
    return (int) n;
  }

  public long zigzag() {
    long n = varint();
    return n >>> 1 ^ -(n & 1);
  }

  /** Reads a zigzag varint of up to 128 bits. */
  public BigInteger bigZigzag() {
    BigInteger n = BigInteger.ZERO;
    for (int shift = 0, b = 0x80; b >= 0x80; shift += 7) {
      b = u8();
      MALFORMED.require(shift < 128, "a varint is invalid");
      n = n.or(BigInteger.valueOf(b & 0x7f).shiftLeft(shift));
    }
    return n.testBit(0) ? n.shiftRight(1).not() : n.shiftRight(1);
  }

  public byte[] take(int n) {
    MALFORMED.require(n >= 0 && n <= remaining(), "a message is truncated");
    at += n;
    return Arrays.copyOfRange(bytes, at - n, at);
  }

  public byte[] rest() {
    return take(remaining());
  }

  /** Reads bytes behind a varint length. */
  public byte[] bytes() {
    return take(count());
  }

  /** Reads bytes behind a u32 length. */
  public byte[] blob() {
    return take(u32());
  }

  /** Reads bytes behind a u8 length. */
  public byte[] shortBytes() {
    return take(u8());
  }

  public String text() {
    return new String(bytes(), UTF_8);
  }

  public String shortText() {
    return new String(shortBytes(), UTF_8);
  }

  public byte[] bitmap(int bits) {
    return take((int) ((bits + 7L) / 8));
  }

  /** Reads n items, each of which has at least one byte. */
  public <T> List<T> repeat(int n, Supplier<T> item) {
    MALFORMED.require(n >= 0 && n <= remaining(), "a message is truncated");
    List<T> items = new ArrayList<>();
    for (int i = 0; i < n; i++) {
      items.add(item.get());
    }
    return items;
  }

  /** Reads a list with a varint count. */
  public <T> List<T> list(Supplier<T> item) {
    return repeat(count(), item);
  }

  /** Reads a list with a u16 count. */
  public <T> List<T> list(int min, int max, Supplier<T> item) {
    int n = u16();
    MALFORMED.require(n >= min && n <= max, "a list has too few or too many items");
    return repeat(n, item);
  }

  /** Returns the bytes that an action consumes. */
  public byte[] span(Runnable action) {
    int from = at;
    action.run();
    return Arrays.copyOfRange(bytes, from, at);
  }
}

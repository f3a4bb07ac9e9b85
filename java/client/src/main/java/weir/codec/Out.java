package weir.codec;

import java.math.BigInteger;
import java.util.Arrays;
import java.util.Collection;
import java.util.function.Consumer;
import java.util.function.IntPredicate;

/** Writes what {@link In} reads. */
public final class Out {
  private byte[] bytes = new byte[64];
  private int size;

  public Out u8(int b) {
    reserve(1);
    bytes[size++] = (byte) b;
    return this;
  }

  private void reserve(int n) {
    if (size + n > bytes.length) {
      bytes = Arrays.copyOf(bytes, Math.max(size + n, 2 * bytes.length));
    }
  }

  public Out bool(boolean b) {
    return u8(b ? 1 : 0);
  }

  public Out bigEndian(long n, int width) {
    for (int i = width - 1; i >= 0; i--) {
      u8((int) (n >> 8 * i));
    }
    return this;
  }

  public Out littleEndian(long n, int width) {
    reserve(width);
    for (int i = 0; i < width; i++) {
      bytes[size++] = (byte) (n >> 8 * i);
    }
    return this;
  }

  public Out u16(int n) {
    return bigEndian(n, 2);
  }

  public Out u32(int n) {
    return bigEndian(n, 4);
  }

  public Out i64(long n) {
    return bigEndian(n, 8);
  }

  public Out varint(long value) {
    long n = value;
    for (; n >>> 7 != 0; n >>>= 7) {
      u8((int) n | 0x80);
    }
    return u8((int) n);
  }

  public Out zigzag(long n) {
    return varint(n << 1 ^ n >> 63);
  }

  public Out zigzag(BigInteger value) {
    BigInteger n = value.signum() < 0 ? value.shiftLeft(1).not() : value.shiftLeft(1);
    for (; n.bitLength() > 7; n = n.shiftRight(7)) {
      u8(n.intValue() | 0x80);
    }
    return u8(n.intValue());
  }

  public Out raw(byte[] part) {
    reserve(part.length);
    System.arraycopy(part, 0, bytes, size, part.length);
    size += part.length;
    return this;
  }

  public Out bytes(byte[] part) {
    return varint(part.length).raw(part);
  }

  public Out blob(byte[] part) {
    return u32(part.length).raw(part);
  }

  public Out text(String text) {
    return bytes(Bytes.utf8(text));
  }

  public Out shortText(String text) {
    byte[] part = Bytes.utf8(text);
    return u8(part.length).raw(part);
  }

  public Out bitmap(int bits, IntPredicate isSet) {
    byte[] bitmap = new byte[(bits + 7) / 8];
    for (int i = 0; i < bits; i++) {
      bitmap[i >> 3] |= (byte) (isSet.test(i) ? 1 << (i & 7) : 0);
    }
    return raw(bitmap);
  }

  public <T> Out list(Collection<T> items, Consumer<T> write) {
    varint(items.size());
    items.forEach(write);
    return this;
  }

  public byte[] finish() {
    return Arrays.copyOf(bytes, size);
  }
}

package weir.codec;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.Arrays;
import java.util.HexFormat;

/** Operations on byte strings. */
public final class Bytes {
  public static final byte[] EMPTY = {};

  private Bytes() {}

  public static byte[] of(int... values) {
    byte[] bytes = new byte[values.length];
    for (int i = 0; i < bytes.length; i++) {
      bytes[i] = (byte) values[i];
    }
    return bytes;
  }

  public static byte[] utf8(String text) {
    return text.getBytes(UTF_8);
  }

  public static String hex(byte[] bytes) {
    return HexFormat.of().formatHex(bytes);
  }

  public static byte[] unhex(String text) {
    return HexFormat.of().parseHex(text);
  }

  public static byte[] concat(byte[]... parts) {
    Out out = new Out();
    for (byte[] part : parts) {
      out.raw(part);
    }
    return out.finish();
  }

  /** Returns at most the first n bytes. */
  public static byte[] head(byte[] bytes, int n) {
    return bytes.length <= n ? bytes : Arrays.copyOf(bytes, n);
  }

  /** Returns what follows the first n bytes. */
  public static byte[] tail(byte[] bytes, int n) {
    return Arrays.copyOfRange(bytes, Math.min(n, bytes.length), bytes.length);
  }

  public static boolean less(byte[] a, byte[] b) {
    return Arrays.compareUnsigned(a, b) < 0;
  }

  public static byte[] complement(byte[] bytes) {
    byte[] out = new byte[bytes.length];
    for (int i = 0; i < out.length; i++) {
      out[i] = (byte) ~bytes[i];
    }
    return out;
  }

  /** Returns the least string above all that have a prefix, which must have a byte other than ff. */
  public static byte[] prefixEnd(byte[] prefix) {
    int n = prefix.length;
    while (prefix[n - 1] == -1) {
      n--;
    }
    byte[] end = Arrays.copyOf(prefix, n);
    end[n - 1]++;
    return end;
  }

  /** Returns a bit of a bitmap, in which an absent one has none set. */
  public static boolean bit(byte[] bitmap, int i) {
    return bitmap != null && (bitmap[i >> 3] >> (i & 7) & 1) != 0;
  }

  public static byte[] sha256(byte[]... parts) {
    return digest("SHA-256", parts);
  }

  public static byte[] digest(String algorithm, byte[]... parts) {
    try {
      MessageDigest digest = MessageDigest.getInstance(algorithm);
      for (byte[] part : parts) {
        digest.update(part);
      }
      return digest.digest();
    } catch (NoSuchAlgorithmException e) {
      throw new IllegalStateException(e);
    }
  }
}

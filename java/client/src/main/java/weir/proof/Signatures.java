package weir.proof;

import java.math.BigInteger;
import java.util.Arrays;
import org.bouncycastle.math.ec.rfc8032.Ed25519;
import weir.codec.Bytes;

/**
 * Ed25519 under ZIP-215: docs/spec/envelope.md#signatures. No Java library implements these rules. Bouncy Castle
 * accepts a subset, without points of small order or in other encodings, so only its acceptance is final. The rest of
 * this class decides what it refuses, slowly.
 */
public final class Signatures {
  private static final BigInteger P = BigInteger.TWO.pow(255).subtract(BigInteger.valueOf(19));
  private static final BigInteger ORDER =
      BigInteger.TWO.pow(252).add(new BigInteger("27742317777372353535851937790883648493"));
  private static final BigInteger D = mul(BigInteger.valueOf(-121_665), BigInteger.valueOf(121_666).modInverse(P));
  private static final BigInteger ROOT_OF_MINUS_ONE = BigInteger.TWO.modPow(P.shiftRight(2), P);
  private static final Point ZERO = new Point(BigInteger.ZERO, BigInteger.ONE, BigInteger.ONE, BigInteger.ZERO);
  private static final Point BASE = decode(Bytes.unhex("58" + "66".repeat(31)));

  private Signatures() {}

  public static boolean verify(byte[] key, byte[] message, byte[] signature) {
    return key.length == 32 && signature.length == 64
        && (Ed25519.verify(signature, 0, key, 0, message, 0, message.length) || verifyExactly(key, message, signature));
  }

  /** Tests [8][S]B = [8]R + [8][k]A. */
  static boolean verifyExactly(byte[] key, byte[] message, byte[] signature) {
    byte[] encodedR = Arrays.copyOf(signature, 32);
    Point a = decode(key);
    Point r = decode(encodedR);
    BigInteger s = littleEndian(Bytes.tail(signature, 32));
    if (a == null || r == null || s.compareTo(ORDER) >= 0) {
      return false;
    }
    BigInteger k = littleEndian(Bytes.digest("SHA-512", encodedR, key, message)).mod(ORDER);
    Point left = BASE.times(s.shiftLeft(3));
    Point right = r.plus(a.times(k)).times(BigInteger.valueOf(8));
    return mul(left.x, right.z).equals(mul(right.x, left.z)) && mul(left.y, right.z).equals(mul(right.y, left.z));
  }

  /** A point in the extended coordinates of RFC 8032, section 5.1.4. */
  private record Point(BigInteger x, BigInteger y, BigInteger z, BigInteger t) {
    Point plus(Point o) {
      BigInteger a = mul(y.subtract(x), o.y.subtract(o.x));
      BigInteger b = mul(y.add(x), o.y.add(o.x));
      BigInteger c = mul(mul(t, o.t), D.shiftLeft(1));
      BigInteger d = mul(z, o.z.shiftLeft(1));
      return new Point(mul(b.subtract(a), d.subtract(c)), mul(d.add(c), b.add(a)), mul(d.subtract(c), d.add(c)),
          mul(b.subtract(a), b.add(a)));
    }

    Point times(BigInteger n) {
      Point sum = ZERO;
      for (int i = n.bitLength() - 1; i >= 0; i--) {
        sum = n.testBit(i) ? sum.plus(sum).plus(this) : sum.plus(sum);
      }
      return sum;
    }
  }

  /** Returns the point of an encoding, which need not be canonical, or null if it is not on the curve. */
  private static Point decode(byte[] encoded) {
    BigInteger bits = littleEndian(encoded);
    BigInteger y = bits.clearBit(255).mod(P);
    BigInteger square = mul(mul(y, y).subtract(BigInteger.ONE), mul(D, mul(y, y)).add(BigInteger.ONE).modInverse(P));
    BigInteger x = square.modPow(P.add(BigInteger.valueOf(3)).shiftRight(3), P);
    if (!mul(x, x).equals(square)) {
      x = mul(x, ROOT_OF_MINUS_ONE);
    }
    if (x.testBit(0) != bits.testBit(255)) {
      x = x.negate().mod(P);
    }
    return mul(x, x).equals(square) ? new Point(x, y, BigInteger.ONE, mul(x, y)) : null;
  }

  private static BigInteger mul(BigInteger a, BigInteger b) {
    return a.multiply(b).mod(P);
  }

  private static BigInteger littleEndian(byte[] bytes) {
    byte[] reversed = new byte[bytes.length];
    for (int i = 0; i < bytes.length; i++) {
      reversed[i] = bytes[bytes.length - 1 - i];
    }
    return new BigInteger(1, reversed);
  }
}

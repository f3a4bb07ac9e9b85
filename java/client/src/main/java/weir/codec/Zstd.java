package weir.codec;

import static weir.error.VerificationException.Reason.MALFORMED;

import io.airlift.compress.MalformedInputException;
import io.airlift.compress.zstd.ZstdCompressor;
import io.airlift.compress.zstd.ZstdDecompressor;
import java.util.Arrays;
import weir.error.VerificationException;

/**
 * Zstandard frames: docs/spec/frames.md. A library suffices, because a client decompresses only payloads whose hashes
 * are proven, which validators have accepted.
 */
public final class Zstd {
  private static final int MAX_CONTENT = 64 << 20;
  private static final byte[] MAGIC = Bytes.of(0x28, 0xb5, 0x2f, 0xfd);
  private static final int DESCRIPTOR = 4;
  private static final int SINGLE_SEGMENT = 0x20;
  private static final int CHECKSUM = 0x04;
  /** Blocks, literals and tables all have these types. */
  private static final int RLE = 1;
  private static final int COMPRESSED = 2;

  private Zstd() {}

  public static boolean isFrame(byte[] bytes) {
    return Arrays.equals(Bytes.head(bytes, MAGIC.length), MAGIC);
  }

  public static byte[] compress(byte[] content) {
    ZstdCompressor compressor = new ZstdCompressor();
    byte[] frame = new byte[compressor.maxCompressedLength(content.length)];
    int size = compressor.compress(content, 0, content.length, frame, 0, frame.length);
    frame[DESCRIPTOR] &= ~CHECKSUM; // the library always appends one, which validators refuse
    return Arrays.copyOf(frame, size - 4);
  }

  /** Returns the size that a frame declares, or the length of anything else. */
  public static int contentSize(byte[] bytes) {
    return isFrame(bytes) ? readHeader(new In(bytes)) : bytes.length;
  }

  private static int readHeader(In in) {
    in.take(MAGIC.length);
    int descriptor = in.u8();
    in.take((descriptor & SINGLE_SEGMENT) == 0 ? 1 : 0); // the window
    int width = 1 << (descriptor >> 6);
    long size = in.littleEndian(width) + (width == 2 ? 256 : 0);
    MALFORMED.require(size >= 1 && size <= MAX_CONTENT, "a frame declares an invalid size");
    return (int) size;
  }

  /**
   * The library refuses a valid block that has fewer than four bytes behind the number of its sequences. Their
   * bitstream is read backwards, so zeros before it change nothing.
   */
  private static byte[] padSequences(byte[] block) {
    In in = new In(block);
    int type = in.peek() & 3;
    int format = in.peek() >> 2 & 3;
    if (type < COMPRESSED) { // the literals, as in RFC 8878, section 3.1.1.3.1
      int size = (int) (format % 2 == 0 ? in.u8() >> 3 : in.littleEndian(format / 2 + 2) >> 4);
      in.take(type == RLE ? 1 : size);
    } else {
      int width = Math.max(format, 1) + 2;
      in.take((int) (in.littleEndian(width) >> 4 * width + 2));
    }
    int count = in.u8();
    in.take(count < 128 ? 0 : count < 255 ? 1 : 2);
    if (count == 0 || in.remaining() >= 4) {
      return block;
    }
    for (int modes = in.u8(); modes != 0; modes >>= 2) {
      in.take((modes & 3) == RLE ? 1 : 0);
    }
    return Bytes.concat(Bytes.head(block, block.length - in.remaining()), new byte[3], in.rest());
  }

  public static byte[] decompress(byte[] frame) {
    In in = new In(frame);
    byte[] content = new byte[readHeader(in)];
    // As a single segment, the frame is not subject to the library's limit of 8 MiB on windows.
    Out rewritten = new Out().raw(MAGIC).u8(0x80 | SINGLE_SEGMENT).littleEndian(content.length, 4);
    while (in.remaining() > 0) {
      int header = (int) in.littleEndian(3);
      int type = header >> 1 & 3;
      byte[] block = in.take(type == RLE ? 1 : header >> 3);
      block = type == COMPRESSED ? padSequences(block) : block;
      rewritten.littleEndian(type == COMPRESSED ? block.length << 3 | header & 7 : header, 3).raw(block);
    }
    byte[] input = rewritten.finish();
    try {
      int size = new ZstdDecompressor().decompress(input, 0, input.length, content, 0, content.length);
      MALFORMED.require(size == content.length, "a frame has another size than it declares");
      return content;
    } catch (MalformedInputException e) {
      throw new VerificationException(MALFORMED, "a frame cannot be decompressed").because(e);
    }
  }
}

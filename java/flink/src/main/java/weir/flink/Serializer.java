package weir.flink;

import java.io.IOException;
import org.apache.flink.core.io.SimpleVersionedSerializer;
import org.apache.flink.core.memory.DataInputDeserializer;
import org.apache.flink.core.memory.DataInputView;
import org.apache.flink.core.memory.DataOutputSerializer;
import org.apache.flink.core.memory.DataOutputView;
import weir.error.UnsupportedException;

/** Serializes a part of a checkpoint. Later releases must be able to read what this one writes. */
record Serializer<T>(Write<T> write, Read<T> read) implements SimpleVersionedSerializer<T> {
  private static final int VERSION = 1;

  interface Write<T> {
    void to(T value, DataOutputView out) throws IOException;
  }

  interface Read<T> {
    T from(DataInputView in) throws IOException;
  }

  @Override
  public int getVersion() {
    return VERSION;
  }

  @Override
  public byte[] serialize(T value) throws IOException {
    DataOutputSerializer out = new DataOutputSerializer(256);
    write.to(value, out);
    return out.getCopyOfBuffer();
  }

  @Override
  public T deserialize(int version, byte[] bytes) throws IOException {
    if (version != VERSION) {
      throw UnsupportedException.unknown("the checkpoint format", version);
    }
    return read.from(new DataInputDeserializer(bytes));
  }
}

package weir;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.nio.file.StandardOpenOption.CREATE;
import static java.nio.file.StandardOpenOption.WRITE;

import java.io.File;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import java.util.function.UnaryOperator;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import weir.proof.Nodes;

/** Signs with a key in a PKCS#11 token. The JDK's provider has no EdDSA, so OpenSC's pkcs11-tool does it. */
final class Pkcs11 implements UnaryOperator<byte[]> {
  static final String PIN_VARIABLE = "WEIR_PKCS11_PIN";
  private static final String MODULES_VARIABLE = "WEIR_PKCS11_MODULES";
  private static final Pattern SLOT = Pattern.compile("Slot \\d+ \\((0x\\p{XDigit}+)\\)");
  private static final int TIMEOUT_SECONDS = 30;

  private final String module;
  private final String label;
  private final String id;
  private final String pin;
  /** Records a refusal for other subtasks and processes. The program weir has the same file. */
  private final Path marker;
  /** Null until the token has accepted the PIN. */
  private String slot;

  Pkcs11(Map<?, ?> token, String pin, Path keyFile) {
    module = Path.of((String) token.get("module")).normalize().toString();
    label = Objects.requireNonNull((String) token.get("token"));
    id = Objects.requireNonNull((String) token.get("id"));
    this.pin = pin;
    Path file = keyFile.toAbsolutePath().normalize();
    String name = file.getFileName().toString().replaceFirst("\\.json$", "") + ".pin-refused";
    marker = Files.isWritable(file.getParent()) ? file.resolveSibling(name) : Path.of(
        System.getProperty("java.io.tmpdir"), "weir-" + Integer.toHexString(file.toString().hashCode()) + "-" + name);
    // A module is native code, so a key file must not be able to name just any.
    if (Stream.of("/usr/lib/", "/usr/lib64/", "/usr/local/lib/", "/opt/homebrew/lib/").noneMatch(module::startsWith)
        && !Arrays.asList(System.getenv().getOrDefault(MODULES_VARIABLE, "").split(File.pathSeparator))
            .contains(module)) {
      throw SigningKey.invalid("the PKCS#11 module " + module + " is not in a system library directory",
          "If you trust it, name it in " + MODULES_VARIABLE + ".");
    } else if (pin == null) {
      throw SigningKey.invalid("the token \"" + label + "\" needs a PIN", "Set " + PIN_VARIABLE + ".");
    }
  }

  @Override
  public synchronized byte[] apply(byte[] message) {
    if (slot != null) {
      return sign(slot, message);
    }
    // Concurrent logins would each use up a try. A file lock excludes only other processes, and an interned string is
    // the same for all class loaders of this one.
    synchronized (PIN_VARIABLE) {
      try (FileChannel turn = FileChannel.open(Path.of(marker + ".lock"), CREATE, WRITE)) {
        turn.lock();
        if (Files.exists(marker)) {
          throw SigningKey.invalid("the token \"" + label + "\" has refused the PIN, so none is tried",
              "Correct it, and delete " + marker + ".");
        }
        return sign(findSlot(), message);
      } catch (IOException e) {
        throw SigningKey.invalid("cannot lock " + marker + ".lock", "Make it writable.").because(e);
      }
    }
  }

  private byte[] sign(String at, byte[] message) {
    slot = null;
    byte[] signature =
        run(message, "--slot", at, "--pin", "env:" + PIN_VARIABLE, "--sign", "--mechanism", "EDDSA", "--id", id);
    slot = at;
    return signature;
  }

  /** Finds the token by its exact label. The tool's own option also matches longer ones. */
  private String findSlot() {
    List<String> found = Stream.of(new String(run(new byte[0], "--list-slots"), UTF_8).split("(?m)^(?=Slot )"))
        .filter(section -> section.matches("(?s).*token label\\s*: " + Pattern.quote(label) + "\\s*\\n.*")).toList();
    Matcher heading = SLOT.matcher(found.isEmpty() ? "" : found.get(0));
    if (!heading.find()) {
      throw SigningKey.invalid("the token \"" + label + "\" is not present",
          "pkcs11-tool --list-slots shows those that are.");
    } else if (found.size() > 1) { // the PIN could count against another token
      throw SigningKey.invalid(found.size() + " tokens have the label \"" + label + "\"", "Give each its own.");
    } else if (found.get(0).contains("final user PIN try") || found.get(0).contains("user PIN locked")) {
      throw SigningKey.invalid("a wrong PIN would lock the token \"" + label + "\", or has done so",
          "Log in once with pkcs11-tool --login --list-objects.");
    }
    return heading.group(1);
  }

  private byte[] run(byte[] input, String... arguments) {
    List<String> command = new ArrayList<>(List.of("pkcs11-tool", "--module", module));
    command.addAll(List.of(arguments));
    ProcessBuilder builder = new ProcessBuilder(command);
    builder.environment().put(PIN_VARIABLE, pin);
    try {
      Process process = builder.start();
      try (OutputStream in = process.getOutputStream()) {
        in.write(input);
      }
      // Its output fits into the buffer of a pipe. An interrupt, as when Flink cancels a task, must not hide a refusal.
      if (process.onExit().completeOnTimeout(null, TIMEOUT_SECONDS, TimeUnit.SECONDS).join() == null) {
        process.destroyForcibly();
        throw new IOException("it has not ended within " + TIMEOUT_SECONDS + " s");
      } else if (process.exitValue() != 0) {
        String message = new String(process.getErrorStream().readAllBytes(), UTF_8);
        if (message.contains("CKR_PIN_")) {
          marker.toFile().createNewFile();
        }
        throw SigningKey.invalid("the token \"" + label + "\" has not signed: " + Nodes.printable(message.strip()),
            "Check the PIN and the id of the key.");
      }
      return process.getInputStream().readAllBytes();
    } catch (IOException e) {
      throw SigningKey.invalid("cannot run pkcs11-tool", "It is in the package opensc.").because(e);
    }
  }
}

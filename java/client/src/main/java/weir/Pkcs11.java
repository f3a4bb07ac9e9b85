package weir;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.File;
import java.io.IOException;
import java.io.OutputStream;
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
  private String slot;
  private boolean refused;

  Pkcs11(Map<?, ?> token, String pin) {
    module = Path.of((String) token.get("module")).normalize().toString();
    label = Objects.requireNonNull((String) token.get("token"));
    id = Objects.requireNonNull((String) token.get("id"));
    this.pin = pin;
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
    if (refused) {
      throw SigningKey.invalid("the token \"" + label + "\" has refused the PIN",
          "Correct it, and load the key again.");
    }
    slot = slot == null ? findSlot() : slot;
    return run(message, "--slot", slot, "--pin", "env:" + PIN_VARIABLE, "--sign", "--mechanism", "EDDSA", "--id", id);
  }

  /** Finds the token by its exact label. The tool's own option also matches longer ones. */
  private String findSlot() {
    for (String section : new String(run(new byte[0], "--list-slots"), UTF_8).split("(?m)^(?=Slot )")) {
      Matcher heading = SLOT.matcher(section);
      if (heading.find() && section.matches("(?s).*token label\\s*: " + Pattern.quote(label) + "\\s*\\n.*")) {
        if (section.contains("final user PIN try") || section.contains("user PIN locked")) {
          throw SigningKey.invalid("a wrong PIN would lock the token \"" + label + "\", or has done so",
              "Log in once with pkcs11-tool --login --list-objects.");
        }
        return heading.group(1);
      }
    }
    throw SigningKey.invalid("the token \"" + label + "\" is not present",
        "pkcs11-tool --list-slots shows those that are.");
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
      // Its output fits into the buffer of a pipe.
      if (!process.waitFor(TIMEOUT_SECONDS, TimeUnit.SECONDS)) {
        process.destroyForcibly();
        throw new IOException("it has not ended within " + TIMEOUT_SECONDS + " s");
      } else if (process.exitValue() != 0) {
        String message = new String(process.getErrorStream().readAllBytes(), UTF_8);
        refused = message.contains("CKR_PIN_");
        throw SigningKey.invalid("the token \"" + label + "\" has not signed: " + Nodes.printable(message.strip()),
            "Check the PIN and the id of the key.");
      }
      return process.getInputStream().readAllBytes();
    } catch (IOException e) {
      throw SigningKey.invalid("cannot run pkcs11-tool", "It is in the package opensc.").because(e);
    } catch (InterruptedException e) {
      throw Nodes.interrupted(e);
    }
  }
}

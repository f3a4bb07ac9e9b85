package weir;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.nio.file.Files;
import java.nio.file.Path;
import java.security.KeyStore;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import weir.error.AuthorizationException;
import weir.testing.TestNetwork;

class KeysTest extends NetworkTest {
  private static final String MODULE = "/usr/lib/softhsm/libsofthsm2.so";

  private void signWith(String role, SigningKey key) {
    execute("CREATE ROLE " + role);
    client.call("add_key", role, key.publicKey());
    try (Client other = network.builder().signAs(role, key).build()) {
      assertEquals(role, other.execute(NOTHING).role());
    }
  }

  @Test
  void aKeyStoreSigns(@TempDir Path dir) throws Exception {
    Path file = dir.resolve("keys.p12");
    for (String algorithm : new String[] {"Ed25519", "EC"}) {
      TestNetwork.run(System.getProperty("java.home") + "/bin/keytool", "-genkeypair", "-keyalg", algorithm, "-alias",
          algorithm, "-dname", "CN=test", "-keystore", file.toString(), "-storepass", "secret");
    }
    char[] password = "secret".toCharArray();
    KeyStore store = KeyStore.getInstance(file.toFile(), password);
    signWith("stored", SigningKey.load(store, "Ed25519", password));
    refused(AuthorizationException.class, "28000", "no Ed25519 key", () -> SigningKey.load(store, "EC", password));
    refused(AuthorizationException.class, "28000", "password", () -> SigningKey.load(store, "Ed25519", new char[1]));
  }

  @Test
  void aTokenSignsAndGetsOneWrongPin(@TempDir Path dir) throws Exception {
    String configuration = System.getenv("SOFTHSM2_CONF"); // the build sets it
    assumeTrue(Files.exists(Path.of(MODULE)) && configuration != null && configuration.endsWith("test-tokens.conf"),
        "install softhsm2 and opensc");
    Files.writeString(Path.of(configuration), "directories.tokendir = " + dir + "\n");
    TestNetwork.run("softhsm2-util", "--init-token", "--free", "--label", "weir", "--pin", "1234", "--so-pin", "5678");
    TestNetwork.run("pkcs11-tool", "--module", MODULE, "--token-label", "weir", "--pin", "1234", "--keypairgen",
        "--key-type", "EC:edwards25519", "--id", "01");
    TestNetwork.run("env", "WEIR_PKCS11_PIN=1234", TestNetwork.BINARY, "--home", network.dir + "/hsm", "keys", "add",
        "k", "--pkcs11", MODULE, "--token-label", "weir", "--id", "01");
    Path file = network.dir.resolve("hsm/keys/k.json");
    signWith("token", SigningKey.load(file, "1234"));
    SigningKey wrong = SigningKey.load(file, "0000");
    refused(AuthorizationException.class, "28000", "has not signed", () -> wrong.sign(new byte[32]));
    refused(AuthorizationException.class, "28000", "has refused the PIN", () -> wrong.sign(new byte[32]));

    Path marker = file.resolveSibling("k.pin-refused");
    Files.delete(marker);
    List<String> answers = IntStream.range(0, 4).mapToObj(subtask -> CompletableFuture.supplyAsync(
        () -> assertThrows(AuthorizationException.class, () -> SigningKey.load(file, "0000").sign(new byte[32]))
            .problem(), task -> new Thread(task).start())).toList().stream().map(CompletableFuture::join).toList();
    assertEquals(1, answers.stream().filter(answer -> answer.contains("has not signed")).count(), answers.toString());
    Files.delete(marker);
    SigningKey.load(file, "1234").sign(new byte[32]);

    TestNetwork.run("softhsm2-util", "--init-token", "--free", "--label", "weir", "--pin", "4321", "--so-pin", "5678");
    refused(AuthorizationException.class, "28000", "2 tokens", () -> SigningKey.load(file, "1234").sign(new byte[32]));
  }

  @Test
  void keyFilesAreReadAsPeopleSaveThem(@TempDir Path dir) throws Exception {
    String text = Files.readString(network.keyFile());
    Path file = Files.writeString(dir.resolve("key.json"), "\ufeff" + text.replace("\n", "\r\n"));
    assertEquals(SigningKey.load(network.keyFile()).publicKey(), SigningKey.load(file).publicKey());
    Files.writeString(file, text.substring(0, text.length() - 5));
    assertFalse(refused(AuthorizationException.class, "28000", "no plain", () -> SigningKey.load(file))
        .getCause() != null);
  }
}

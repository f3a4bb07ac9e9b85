package weir;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.PrivateKey;
import java.security.PublicKey;
import java.security.SecureRandom;
import java.security.Signature;
import java.util.Map;
import java.util.function.UnaryOperator;
import org.bouncycastle.math.ec.rfc8032.Ed25519;
import weir.codec.Bytes;
import weir.error.AuthorizationException;
import weir.error.WeirException;
import weir.proof.Signatures;
import weir.value.Json;

/** An Ed25519 key. It is thread-safe. */
public final class SigningKey {
  /** The start of an Ed25519 public key in X.509's encoding. */
  private static final String X509_PREFIX = "302a300506032b6570032100";

  private final byte[] publicKey;
  private final UnaryOperator<byte[]> signer;

  private SigningKey(byte[] publicKey, UnaryOperator<byte[]> signer) {
    this.publicKey = publicKey;
    this.signer = signer;
  }

  /** Returns the key with a private key of RFC 8032, which has 32 bytes. */
  public static SigningKey ofSeed(byte[] privateKey) {
    if (privateKey.length != Ed25519.SECRET_KEY_SIZE) {
      throw invalid("a private key must have 32 bytes", "");
    }
    byte[] seed = privateKey.clone();
    byte[] publicKey = new byte[Ed25519.PUBLIC_KEY_SIZE];
    Ed25519.generatePublicKey(seed, 0, publicKey, 0);
    return new SigningKey(publicKey, message -> {
      byte[] signature = new byte[Ed25519.SIGNATURE_SIZE];
      Ed25519.sign(seed, 0, publicKey, 0, message, 0, message.length, signature, 0);
      return signature;
    });
  }

  /** Returns a new key, which exists only in memory. */
  public static SigningKey generate() {
    byte[] seed = new byte[Ed25519.SECRET_KEY_SIZE];
    new SecureRandom().nextBytes(seed);
    return ofSeed(seed);
  }

  /** Returns a key whose private half is elsewhere, as in a key service. Each of its signatures is checked. */
  public static SigningKey of(byte[] publicKey, UnaryOperator<byte[]> signer) {
    byte[] key = publicKey.clone();
    return new SigningKey(key, message -> {
      byte[] signature = signer.apply(message);
      if (!Signatures.verify(key, message, signature)) {
        throw invalid("the private key does not belong to the public key " + Bytes.hex(key),
            "Check the alias or the id of the key.");
      }
      return signature;
    });
  }

  /** Returns the Ed25519 key under an alias. The private key can be in hardware, if its provider is registered. */
  public static SigningKey load(KeyStore store, String alias, char[] password) {
    try {
      PublicKey publicKey = store.getCertificate(alias) == null ? null : store.getCertificate(alias).getPublicKey();
      if (!(store.getKey(alias, password) instanceof PrivateKey key) || publicKey == null
          || !Bytes.hex(publicKey.getEncoded()).startsWith(X509_PREFIX)) {
        throw invalid("the key store has no Ed25519 key \"" + alias + "\"",
            "Create one with keytool -genkeypair -keyalg Ed25519.");
      }
      return of(Bytes.tail(publicKey.getEncoded(), X509_PREFIX.length() / 2), message -> {
        try {
          Signature signature = Signature.getInstance("Ed25519");
          signature.initSign(key);
          signature.update(message);
          return signature.sign();
        } catch (GeneralSecurityException e) {
          throw invalid("the key \"" + alias + "\" cannot sign", "Register its security provider.").because(e);
        }
      });
    } catch (GeneralSecurityException e) {
      throw invalid("cannot open the key \"" + alias + "\"", "Check its password.").because(e);
    }
  }

  /** Reads a file of {@code weir keys add}. For a key in a PKCS#11 token, the PIN is that in WEIR_PKCS11_PIN. */
  public static SigningKey load(Path file) {
    return load(file, System.getenv(Pkcs11.PIN_VARIABLE));
  }

  /** Reads a file of {@code weir keys add}, with the PIN of its PKCS#11 token if it has one. */
  public static SigningKey load(Path file, String pin) {
    String text;
    try {
      text = Files.readString(file).replace("\ufeff", "");
    } catch (IOException e) {
      throw invalid("cannot read the key file " + file, "weir keys add creates one.").because(e);
    }
    try {
      Map<?, ?> fields = (Map<?, ?>) Json.parse(text, true);
      byte[] publicKey = Bytes.unhex((String) fields.get("public"));
      if (fields.get("pkcs11") instanceof Map<?, ?> token) {
        return of(publicKey, new Pkcs11(token, pin, file));
      }
      SigningKey key = ofSeed(Bytes.unhex((String) fields.get("private")));
      if (key.publicKey().equals(Bytes.hex(publicKey))) {
        return key;
      }
    } catch (AuthorizationException e) {
      throw e;
    } catch (RuntimeException e) {
      text = null; // the cause is dropped, because it may quote the private key
    }
    throw invalid(file + " has no plain Ed25519 key, and names no PKCS#11 token",
        "For a key with a passphrase or a signing command, use a KeyStore or SigningKey.of.");
  }

  static WeirException invalid(String problem, String hint) {
    return new AuthorizationException("28000", problem, hint);
  }

  /** Returns the public key in hexadecimal, as {@code CALL add_key} takes it. */
  public String publicKey() {
    return Bytes.hex(publicKey);
  }

  /** Returns the signature of a message. */
  public byte[] sign(byte[] message) {
    return signer.apply(message);
  }

  @Override
  public String toString() {
    return publicKey();
  }
}

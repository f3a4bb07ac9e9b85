import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HexFormat;
import weir.Outcome;
import weir.ProofFile;
import weir.Trust;
import weir.error.WeirException;

/** Prints 1 for each proof that is accepted, and 0 for each that is refused. Its arguments are two files. */
public final class Verdicts {
  private Verdicts() {}

  public static void main(String[] arguments) throws Exception {
    Trust trust = Trust.genesis(Path.of(arguments[0]));
    for (String line : Files.readAllLines(Path.of(arguments[1]))) {
      byte[] proof = HexFormat.of().parseHex(line.substring(1));
      try {
        if (line.startsWith("c")) {
          Outcome.verify(proof, trust);
        } else {
          ProofFile.verify(proof, trust);
        }
        System.out.print(1);
      } catch (WeirException e) {
        System.out.print(0);
      }
    }
  }
}

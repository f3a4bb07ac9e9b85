import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HexFormat;
import weir.AttestedAnswer;
import weir.Outcome;
import weir.ProofFile;
import weir.Rules;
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
        } else if (line.startsWith("a")) {
          AttestedAnswer.verify(proof, trust, AttestedAnswer.Question.of("TABLE t"), Rules.Demand.NONE);
        } else {
          ProofFile.verify(proof, trust, line.substring(0, 1));
        }
        System.out.print(1);
      } catch (WeirException e) {
        System.out.print(0);
      }
    }
  }
}

import java.util.*;
import liquibase.Scope;
import liquibase.changelog.FastCheckService;
import liquibase.integration.commandline.LiquibaseCommandLine;

/** Runs Liquibase's command line once for each argument after the URL, all in one JVM. */
public class LiquibaseTutorial {
  public static void main(String[] args) {
    for (String command : Arrays.copyOfRange(args, 1, args.length)) {
      var line = new ArrayList<>(List.of("--show-banner=false", "--analytics-enabled=false"));
      line.addAll(List.of(command.split(" ")));
      line.add("--url=" + args[0]);
      // Liquibase would remember that the database was up to date before the rollback.
      Scope.getCurrentScope().getSingleton(FastCheckService.class).clearCache();
      System.out.println("$ " + command);
      if (new LiquibaseCommandLine().execute(line.toArray(String[]::new)) != 0) {
        System.exit(1);
      }
    }
  }
}

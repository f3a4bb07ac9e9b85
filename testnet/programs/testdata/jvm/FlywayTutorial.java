import org.flywaydb.core.Flyway;

/** Runs migrate, info, validate, repair and clean on the migrations in the directory flyway. */
public class FlywayTutorial {
  public static void main(String[] args) {
    for (String schema : new String[] {"public", "app"}) {
      var flyway = Flyway.configure().dataSource(args[0], null, null).schemas(schema)
          .locations("filesystem:flyway").cleanDisabled(false).load();
      System.out.println("migrated " + flyway.migrate().migrationsExecuted);
      System.out.println("migrated " + flyway.migrate().migrationsExecuted);
      for (var m : flyway.info().all()) {
        System.out.println(m.getVersion() + " " + m.getDescription() + " " + m.getState());
      }
      flyway.validate();
      flyway.repair();
      flyway.clean();
      System.out.println("pending " + flyway.info().pending().length);
      System.out.println("migrated " + flyway.migrate().migrationsExecuted);
    }
  }
}

package weir.flink;

import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import org.apache.flink.configuration.ConfigOption;
import org.apache.flink.table.catalog.Catalog;
import org.apache.flink.table.factories.CatalogFactory;

/** Creates the catalogs of {@code 'type' = 'weir'}, whose other options are those of their tables. */
public final class WeirCatalogFactory implements CatalogFactory {
  @Override
  public String factoryIdentifier() {
    return WeirTableFactory.IDENTIFIER;
  }

  @Override
  public Set<ConfigOption<?>> requiredOptions() {
    return Set.of();
  }

  @Override
  public Set<ConfigOption<?>> optionalOptions() {
    return new WeirTableFactory().optionalOptions();
  }

  @Override
  public Catalog createCatalog(Context context) {
    Map<String, String> options = new HashMap<>(context.getOptions());
    options.remove("type");
    String database = options.remove("default-database");
    return new WeirCatalog(context.getName(), database == null ? "public" : database, options);
  }
}

package weir.value;

/**
 * A column of a relation or a result.
 *
 * @param name its exact name
 * @param type its type
 * @param notNull whether it is known to have no NULL
 */
public record Column(String name, Type type, boolean notNull) {}

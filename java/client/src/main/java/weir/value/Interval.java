package weir.value;

/**
 * An SQL interval. Unlike in a Duration, months and days have no fixed length.
 *
 * @param months the months
 * @param days the days
 * @param micros the microseconds
 */
public record Interval(int months, int days, long micros) {}

// Package times implements the SQL functions for dates, times and intervals: arithmetic, field
// extraction, time zones and formatting. Their results and errors follow PostgreSQL 15. Time zone
// rules come from package zone and must never be read from the machine.
package times

// Package wide times many ordinary workloads on a node and on PostgreSQL, to find the one that is
// furthest behind. Each runs at a usual size and at ten times that, and the answers must agree.
//
// A file in workloads/ has statements that create a data set, followed by the workloads on it. They
// run in that order, so a query also checks what the writes before it have stored.
//
//	-- rows: 20000                  the usual size; "weir" after it if PostgreSQL lacks the features
//	CREATE TABLE ...;
//	-- latest_orders: constant 20   its name, how its time should grow, and how often it runs
//	SELECT ...;
//
// Time is "constant" or "linear" in the size. The number of executions may be "n", the size, and is
// followed by "transaction" if they share one. In a statement, {n} is the size, {salt} a number for
// scattering values, and {key} a number from 1 to n for each execution. All are drawn from a seed.
//
// A workload that begins with "weir" is a command, whose arguments may be in double quotes. It runs
// in a temporary directory.
//
// The figures are processor time of the server, including work that it does after answering, and of
// any command or Driver.
package wide

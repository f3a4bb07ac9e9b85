// Package fileio reads compressed files, and tails log files across rotations.
//
//	app.log, app.log.1, app.log.2.gz --> Lines      --> complete lines, in order, from any position
//	data/2026-*.csv                  --> Expand     --> file names
//	gzip, zstd, bzip2 or zip         --> Decompress --> uncompressed bytes
//
// Lines returns a line only once it is terminated. When a log is rotated, by rename or by
// copytruncate, it returns the rest of the old file before the lines of the new one. That includes
// lines that were written while no reader was running, and rotated files that have been compressed.
//
// Files are polled, which works on every platform and on network file systems.
//
// Files and compression formats are recognised by their first bytes, never by name, because each
// rotation changes the names.
//
// Lines has the methods of a replayable gateway source. The package must never depend on networks,
// rows or row formats.
package fileio

// Package fileio reads files that go on growing, and those that take their place.
//
//	app.log, app.log.1, app.log.2.gz --> Lines   --> finished lines, in order, from any place
//	folders and files                --> Watcher --> something has changed
//	data/2026-*.csv                  --> Expand  --> names
//
// A line is given once it has ended. When a program turns to a new file (rename), or a copy is made
// and the file emptied (copytruncate), the old lines come first, then the new ones; also those that
// were written while nobody read. Compressed old files count too.
//
// A file is known again by how it begins, never by its name: names move on with each turn.
//
// Lines has the methods of a source that can be read again from any place, so that a gateway needs
// little more than to name its records. It knows nothing of networks, rows or formats.
package fileio

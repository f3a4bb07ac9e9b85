// Package atomicfile puts files in the place of others: whoever reads one finds the old text or the
// new one, never a part, and after a crash too.
//
// The files are for their owner alone, since those who write here keep secrets. A command of root
// gives them to the owner of the folder: a service that runs as another user must read them.
package atomicfile

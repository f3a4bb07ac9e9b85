// Command manpages generates the manual page of a program from the --help output of its commands,
// so that the program needs no code for it. Usage:
//
//	go run ./internal/manpages -date 2026-01-31 -source "Weir 0.1.0" bin/weir > weir.1
package main

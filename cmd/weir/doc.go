// Command weir is the whole of Weir in one binary: node, client, verifier and local networks.
//
// Each command is a file that reads its flags, calls the packages that do the work, and prints. The
// type shell has only what commands share. Exit status: 0 done, 1 failed, 2 wrong usage.
package main

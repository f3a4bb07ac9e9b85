// Package porttest reserves loopback ports for servers that tests start.
//
// A port that was found by listening on port 0 is free for anyone once that listener is closed, so
// two tests can get the same one and talk to each other's servers. The ports of this package are
// below the ephemeral range, and stay reserved while a server starts or restarts.
//
// It must never give one port to two running tests, even in different processes.
package porttest

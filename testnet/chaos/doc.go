// Package chaos tests networks of real processes from the outside, as their clients and operators.
//
//	Run       injects faults under load, and checks what PostgreSQL clients saw against
//	          docs/concepts/consistency.md. The method is that of Jepsen
//	Corrupt   damages one file at a time, and compares a node's answers with the original ones
//	Overload  offers three times the saturating load, and checks back-pressure and recovery
//	Soak      checks that memory, goroutines and open files stay flat under a steady load
//
// A seed fixes the sequence of faults, but not their timing, nor the bytes of the damaged files.
// testnet/abcisim has the deterministic counterpart.
//
// The package must never pass a check for which no operation has succeeded, nor need a hook in the
// node.
//
//	weir testnet chaos --seed 3 --faults 24
//	weir testnet chaos --seed 3 --faults 20 --kinds damage --longest 2s
//	weir testnet corrupt --cases 500
//	weir testnet overload
//	weir testnet soak --duration 90m
//
// Run has four validators with the production timeouts, and 20 sessions that send statements,
// transactions at each isolation level and calls. It also checks for lost updates, read skew, write
// skew and double signing. An error other than 08007 or the end of the session must mean that the
// write has not happened. A failing disk needs Linux 5.8, but no privileges; only writes of odd
// length fail, and a failed sync loses no pages. A damaged node that must join again competes with
// the others for the processor, and can come close to the 120 s after which Run reports a failure.
//
// Overload takes the mean of a measurement before and one after as the saturating rate. With a long
// patience, the overload lasts until the waiting producers have been served.
//
// Soak sets storage.open_tables to 4, because open files otherwise grow with a store's tables. The
// cache of verified transactions drops a generation about every 20 minutes, which can fail the
// check of the heap in a run of only an hour.
package chaos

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
package chaos

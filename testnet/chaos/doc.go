// Package chaos injects faults into a network of real processes while PostgreSQL clients use it,
// and checks what they saw against docs/concepts/consistency.md. The method is that of Jepsen.
//
// A seed fixes the sequence of faults, but not their timing. testnet/abcisim has the deterministic
// counterpart.
//
// It must never pass a check for which no operation has succeeded.
package chaos

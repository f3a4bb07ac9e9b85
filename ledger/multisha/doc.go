// Package multisha computes the SHA-256 digests of many independent messages at once.
//
// On amd64 with AVX-512 it uses multi-buffer hashing: each of the 16 lanes of a vector register
// works on its own message. Everywhere else, with the build tag purego, and with
// GODEBUG=cpu.avx512f=off, it calls crypto/sha256.
//
// It must never return a digest that differs from that of crypto/sha256, or read beyond the end of
// a message.
package multisha

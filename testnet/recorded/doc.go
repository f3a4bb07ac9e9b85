// Package recorded stores chains of a frozen protocol version, and replays them as a regression
// test for determinism.
//
//	a test with -record DIR -> Save -> DIR/NAME.chain
//	testdata/versionN/*.chain -> Read -> Replay, which compares app hashes and results
//
// The files contain the bytes of the blocks rather than the inputs that produced them, so changes
// to clients or tests cannot affect them. They also serve as test vectors for other
// implementations; docs/spec/README.md specifies their format.
//
// The chains of version 1 are the simulations of release 0.1.0, commit 939663c, with the responses
// that its code computed.
//
// A recorded chain must never change, but new chains may be added.
//
// The script scripts/determinism replays them on amd64 with and without fused multiply-add, and on
// arm64 and s390x under qemu. It also checks that turning off any one feature or correction of
// version 4, except the median of block times, changes the replay of some chain.
package recorded

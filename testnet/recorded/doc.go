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
// A recorded chain must never change, but new chains may be added.
package recorded

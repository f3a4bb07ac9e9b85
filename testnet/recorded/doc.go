// Package recorded keeps chains of a frozen version of the rules, and executes them again.
//
//	a test with -record DIR -> Keep -> DIR/NAME.chain
//	testdata/version2/*.chain -> Read -> Replay: the same app hashes and results?
//
// The files hold the bytes of blocks, not what makes them, so no later change of a client or a
// test moves them. They are for whoever writes another validator, too: docs/spec/README.md has
// their format.
//
// A chain that is there never changes. Chains may be added.
package recorded

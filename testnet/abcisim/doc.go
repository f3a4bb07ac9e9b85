// Package abcisim drives the application without consensus: a seeded random walk over the legal
// sequences of ABCI calls, with several nodes side by side.
//
//	seed -> transactions (good, bad, resent, gapped, DDL, DML)
//	          |
//	        CheckTx on some nodes -> proposals by any node, judged by all
//	          |
//	        FinalizeBlock, Commit on all -> app hashes equal? results equal?
//	          |                             views = oracle over the base relations?
//	        crash one, lose unsynced writes, restart, re-execute -> same hashes?
//	          |
//	        at the end: the same transactions cut into other blocks -> same rows?
//
// Nothing is a stand-in but the consensus engine itself: the application, its ledger and its
// store (in memory, with the losses of a power cut) are the real ones. A failure names its seed
// and how to run it again.
//
// TestCluster puts real consensus machines in the place of the walk, and TestClusterWithReactors
// connects them through the reactors of a deployed node. TestLife runs an application for months,
// and TestDishonestMember lets one organisation work against the others. See
// docs/reference/reliability.md.
//
// [Script] drives the same nodes with SQL instead of a random walk, and [RunScripts] runs scenario
// files on it. The tests of app/members, app/writeset and app/execute use both from their own
// directories; tests of the application as a whole are in this package.
package abcisim

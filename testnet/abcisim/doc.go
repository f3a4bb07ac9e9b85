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
// [Script] drives the same nodes with SQL instead of a random walk, and [RunScripts] runs scenario
// files on it. The tests of app/members, app/writeset and app/execute use both from their own
// directories; tests of the application as a whole are in this package.
//
// # Cluster
//
//	go test ./testnet/abcisim -run 'TestCluster$' -v -timeout 0 -seed 100001 -clusters 200
//	go test ./testnet/abcisim -run TestClusterWithReactors -v -timeout 0 -seed 700 -clusters 150
//	go test ./testnet/abcisim -run TestRestartedValidatorsKeepTheirLocks -timeout 0 -clusters 200
//	go test ./testnet/abcisim -run TestNoDamagedRecordChangesAResult -flips 20
//
// TestCluster runs five nodes with CometBFT's state machine and WAL and Weir's signer, mempool and
// application, on virtual time. It selects the messages itself, so a seed always produces the same
// blocks. The workload has batches, resends, DDL, DML, views, large changes, models, modules,
// links, changes of validators and upgrades. The faults are:
//
//   - Network: loss, delay, reordering, partitions, muted nodes, withheld blocks, and forged or
//     interrupted snapshots.
//   - Nodes: power loss before any write to a store, skewed times in votes, and two nodes with one
//     key that also forge proposals.
//   - The disk of one node: a corrupt WAL, signing state or ledger record, lost synced writes, and
//     a new disk.
//
// At every height, blocks and results must be equal, views must equal the oracle, indexes and links
// must equal their sources, constraints must hold, and each acknowledged write must be applied once
// and whole. Changefeeds must add up, and no honest node may sign twice, forget its lock, have a
// proposal rejected or contain a panic. After the faults, a write must reach every honest node.
//
// TestClusterWithReactors lets the nodes' own reactors send the messages, and adds peers that
// withhold, repeat and alter messages or overstate their height. It also checks linearizable reads
// and sleep. A seed does not fix the order of goroutines, so a failure can take several runs to
// repeat.
//
// Neither runs Pebble, the encryption, queues and rate limits of connections, the reactor and light
// client of a joining node, remote signers, or peers of an earlier release. Faulty peers send
// nothing large, and there are none while validators change. Executing a block takes no virtual
// time.
//
// The third command restarts validators just after they have voted, while another equivocates. A
// validator recovers its lock by replaying its WAL, which is why Weir logs only the votes that it
// counts. The fourth flips bits in a ledger without the protection of Pebble's checksums.
//
// # Life of an application
//
//	go test ./testnet/abcisim -run 'TestLife$' -v -timeout 0 -seed 400 -lives 230
//
// Four organisations run a billing application for about three months of block time, on three nodes
// without consensus. They write, correct and erase rows, change the schema, suspend and replace
// views, approve scripts, remove a member and found a successor. A life begins on version 3, 4 or 5
// of the protocol, and is upgraded amid writes. After each block, every readable total must equal a
// model that forgets nothing, and joint definitions may have changed only with the required
// approvals. Changefeeds, proofs and links are checked too, and in the end every view must be
// readable. The model also covers:
//
//   - Schedules. Recurring scripts close months and note totals. No run may be early or left out,
//     those that wait for a view must catch up, and votes must end them.
//   - Attested answers and statements, through the verifier. An answer must be that of the previous
//     block, and be refused to a role without privileges. A statement must have the lines,
//     adjustments and formulas of its closing, however much has changed since.
//   - Row programs. Statements and calls alternate with grants and revocations within a block.
//   - Staged jobs, which take several blocks. They must commit whole and lose no concurrent write,
//     and may fail with a conflict only after one.
//
// The seeds below 100 are half as long, and draw from all events. The default ones must contain
// every kind of event. The flag -life-log prints the transactions. TestSimulation in node/private
// has the life of an application in a private database.
//
// The search has no mempool, proposals, sessions, conflict detection, previews, deferred
// statements, policies, failed rows, corrected versions, stake, second recovery, or changefeeds and
// links of streams. It erases only rows that all views have read, and a suspension ends before its
// backlog would. The headers of links and proofs have one fake validator, a recovery runs neither
// weir found nor a backup, and relations have a few hundred rows, so no closing is a large one. A
// refusal is checked only for its SQLSTATE, and a plan that admits to a loss is not checked for
// being right about it.
//
// # Suspensions, replacements and restarts
//
//	go test ./testnet/abcisim -run TestNoRoleDiscards -timeout 0 -totals.seeds 400
//	go test ./testnet/abcisim ./app/execute -amnesia -run 'TestScripts|TestNoRoleDiscards'
//
// Three organisations suspend, resume, replace and restrict views that read one another's, over
// rows that expire at once. A view may lose its totals only through its owner, and in the end all
// must become live again without a loss. The views have no watermarks.
//
// With -amnesia, a second node restarts from a checkpoint before every block, and must have the
// same statuses, results and metered work. The flag also works with TestLife and testnet/flinkdiff,
// but not with tests that count checkpoints or blocks. These states are too small to pay for seeks,
// which TestSeekChargesIgnoreMemory compares.
//
// # Dishonest member
//
//	go test ./testnet/abcisim -run 'TestDishonestMember$' -v -timeout 0 -dishonest.seeds 200
//
// One of four organisations sends random statements, votes and stake operations, uses up a limit,
// and lures an honest member into calling its routines. The others' objects must stay unchanged and
// their work must succeed. It must gain no stake, no third of the power and no hidden value. The
// flag -dishonest.log prints the transactions.
//
//	go test ./testnet/abcisim -run 'TestDishonestApprover$' -timeout 0 -rules.seeds 5000
//
// Here it is a member of a joint role, and acts between a proposal and its execution. The script
// must do what it does on a second network without that, and no answer of a formula that an honest
// member has not approved may meet that member's demand.
//
// The search has one node, and skips the mempool and the checks of proposals. Members do not
// collude, and honest ones do not approve its proposals, change types that it uses or copy rows
// from its views. It generates no links, models, modules, staged loads, leases, advisory locks,
// open roles, customers, signed changes of tables or upgrades. It does not use up relations, types
// or ids, or take names that others will need. It finds a hidden value only verbatim.
package abcisim

// Package session runs clients' statements, whichever door they come through.
//
//	PostgreSQL wire -- a session --.                .-> an answer
//	HTTP ------------- one query --+-> parse, state, bind -> rows and statements to be sent
//	proofs ----------- one query --'                '-> a bound query with its state
//
// One place parses a text, chooses the state that it reads, and binds it: AS OF HEIGHT n is the
// state after that block, a transaction block reads as of its BEGIN, and nobody reads below the
// height of his own last write. So every door gives the same answer to the same text.
//
// execMode lists the ways in which a statement is executed, and chooseMode selects one.
//
// In go texts; what comes out is said above. The package asks a Node for states, a Sender to send
// changes, and an Inspector about running views. It imports neither the application nor the ledger:
// a process that only follows headers and holds verified rows can serve the same doors. Nothing
// here is agreed state.
package session

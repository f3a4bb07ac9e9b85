package members

import (
	"weir/app/tx"
	"weir/protocol/feature"
	"weir/stream/row"
	"weir/stream/value"
)

// Table declares a system table. Everybody can read it like any other table, except for the scripts
// and positions that sysunits.Readers hides. Nobody can drop it, alter it, grant privileges on it
// or write to it with SQL.
type Table struct {
	Name    string
	Columns string // as in CREATE TABLE
	Since   feature.Since
	// authorise rejects a change to a row that the signer may not make. For a delete, only the key
	// columns are set. If it is nil, only this package writes to the table.
	authorise func(s *State, t *tx.Tx, in *tx.Batch, op row.Op, vals []value.Datum) *tx.Reject
}

// OwnRows reports whether each role can write its own rows of the table.
func (t *Table) OwnRows() bool { return t.authorise != nil }

// MayChange authorises a transaction's change to a row of a system table.
func (s *State) MayChange(
	t *tx.Tx, in *tx.Batch, name string, op row.Op, vals []value.Datum,
) *tx.Reject {
	for _, table := range Tables {
		if table.Name == name && table.authorise != nil {
			return table.authorise(s, t, in, op, vals)
		}
	}
	return tx.RejectSQL("42501", "permission denied for "+name)
}

// The system tables. Validators are identified by their CometBFT address.
var (
	// Orgs lists the organisations. Their state is Member or Gone.
	Orgs = Table{
		Name:    "weir_orgs",
		Columns: "org text PRIMARY KEY, state text NOT NULL, since bigint NOT NULL",
	}
	// Keys lists the signing keys of roles, each with its comma-separated writers and the height from
	// which it is valid. A key that was dropped as stolen stays listed, with the height from which it
	// must not be trusted, and cannot be added again.
	Keys = Table{
		Name: "weir_keys",
		Columns: "role text, key text, admin boolean NOT NULL, writers text NOT NULL, " +
			"since bigint NOT NULL, stolen_since bigint, PRIMARY KEY (role, key)",
	}
	// Nodes lists the nodes of organisations, each with its gateway key and, if known, its peer
	// address (ID@HOST:PORT). A node's number appears in the transaction ids that it assigns.
	Nodes = Table{
		Name: "weir_nodes",
		Columns: "node text PRIMARY KEY, org text NOT NULL, key text NOT NULL, address text, " +
			"number integer NOT NULL",
	}
	// Validators lists every validator key that was ever registered, so that none is reused. power is
	// the value last reported to CometBFT. A validator is proven if it has signed half of an epoch and
	// has not missed an entire one since. version is the newest protocol version that its node
	// supports.
	Validators = Table{
		Name: "weir_validators",
		Columns: "validator text PRIMARY KEY, org text NOT NULL, node text, key text NOT NULL, " +
			"state text NOT NULL, power bigint NOT NULL, proven boolean NOT NULL, " +
			"version integer, since bigint NOT NULL",
	}
	// Units, Bonds and Unbonding hold the stake of roles that is free, bonded to a validator, or being
	// withdrawn.
	Units = Table{
		Name: "weir_units", Columns: "holder text PRIMARY KEY, units bigint NOT NULL",
	}
	Bonds = Table{
		Name: "weir_bonds",
		Columns: "holder text, validator text, units bigint NOT NULL, " +
			"PRIMARY KEY (holder, validator)",
	}
	Unbonding = Table{
		Name: "weir_unbonding",
		Columns: "holder text, validator text, begun bigint, units bigint NOT NULL, " +
			"free_at timestamptz, PRIMARY KEY (holder, validator, begun)",
	}
	// Elections lists the elections that changed something or failed.
	Elections = Table{
		Name:    "weir_elections",
		Columns: "height bigint PRIMARY KEY, epoch bigint NOT NULL, reason text NOT NULL",
	}
	// Proposals lists the proposals. Their state is Open, Passed, Rejected, Expired, or Failed with
	// the statement's SQLSTATE in code. yes and no are vote totals, and needed is the yes total
	// required to pass.
	Proposals = Table{
		Name: "weir_proposals",
		Columns: "id bigint PRIMARY KEY, org text NOT NULL, statement text NOT NULL, " +
			"state text NOT NULL, code text, yes bigint NOT NULL, no bigint NOT NULL, " +
			"needed bigint NOT NULL, ends_at timestamptz NOT NULL",
	}
	Votes = Table{
		Name:    "weir_votes",
		Columns: "proposal bigint, org text, yes boolean NOT NULL, PRIMARY KEY (proposal, org)",
	}
	// Upgrades lists the planned protocol versions. binaries has lines of the form platform=SHA-256.
	// due_at is when the upgrade was first postponed for lack of support.
	Upgrades = Table{
		Name: "weir_upgrade",
		Columns: "version integer PRIMARY KEY, height bigint NOT NULL, name text, binaries text, " +
			"planned_at timestamptz NOT NULL, due_at timestamptz",
	}
	// JointRoles mirrors the joint roles in the auth unit.
	JointRoles = Table{
		Name: "weir_joint_roles", Since: feature.JointRoles,
		Columns: "role text PRIMARY KEY, members text[] NOT NULL, approvals integer NOT NULL, " +
			"share integer NOT NULL",
	}
	// Scripts has the proposals that are scripts; see Script. missing lists the organisations whose
	// votes an open one waits for, as of its last vote.
	Scripts = Table{
		Name: "weir_scripts", Since: feature.JointRoles,
		Columns: "proposal bigint PRIMARY KEY, role text NOT NULL, script text NOT NULL, " +
			"run_at timestamptz, parties text[] NOT NULL, digest text NOT NULL, missing text[] NOT NULL",
	}
	// Definitions is the history of all relations, types and functions. Nothing deletes from it. step
	// numbers the changes of an object within a block, and meaning is catalog.Object.Meaning, which
	// rules.EndedReads can follow. Verifiers read its columns by position, and those of JointRoles.
	Definitions = Table{
		Name: "weir_definitions", Since: feature.DefinitionHistory,
		Columns: "object bigint, height bigint, step integer, kind text NOT NULL, " +
			"schema text NOT NULL, name text NOT NULL, owner text NOT NULL, change text NOT NULL, " +
			"text text NOT NULL, meaning text NOT NULL, changed_at timestamptz, role text, " +
			"proposal bigint, approvers text[], PRIMARY KEY (object, height, step)",
	}
)

// Tables lists all system tables, in the order in which a new network gives them their ids.
var Tables = []*Table{
	&Positions, &Orgs, &Nodes, &Validators, &Units, &Bonds, &Unbonding, &Elections, &Proposals,
	&Votes, &Upgrades, &Keys, &JointRoles, &Scripts, &Definitions,
}

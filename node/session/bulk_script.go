package session

import (
	"bytes"
	"context"
	"slices"
	"strings"

	"weir/app/dml"
	"weir/app/tx"
	"weir/node/pgwire"
	"weir/stream/catalog"
	"weir/stream/sql"
)

// This file runs a large statement that builds on earlier changes of its transaction to the same
// table, as in a migration. The steps of a job cannot see those changes, so the session removes
// them from the transaction, and runs them again with the new statement as one job: a script (see
// app/dml). The statements between them are reordered, so they must not depend on that order.

// tableChange describes a buffered statement for the planning of a script. A statement without one
// cannot be reordered with any other.
type tableChange struct {
	table *catalog.Relation // what it changes, as defined before; nil if it changes no table
	reads []uint32          // the other relations that it reads
	// texts holds the statement if it can be part of a script, or those of a script that it attaches.
	texts []string
	drop  func() // drops the load that it attaches, if any

	// migrates is set for ALTER TABLE and for a job. Other statements alone are not worth a rewrite.
	migrates bool
	index    bool // it is a CREATE INDEX that needs no validation
	cascades bool // it may trigger referential actions
}

// changeOf returns the tableChange of a statement with the given text for validators, or nil.
func changeOf(b *bound, text string) *tableChange {
	if sql.ThroughOf(b.stmt) != nil {
		return nil
	}
	cat, info := b.state.Catalog(), b.stmt.Common()
	c := &tableChange{reads: dml.JobInputs(b.stmt)}
	stage := sql.Returns(b.stmt) == nil && len(info.CTIDs) == 0 && !info.Recalls
	switch st := b.stmt.(type) {
	case *sql.Alter:
		if stage = st.Relation != nil; stage {
			c.table, c.migrates = cat.ByID(st.Relation.ID), true
		}
	case *sql.Update:
		c.table, c.cascades, stage = cat.ByID(st.Target), true, stage && !st.Rescans
	case *sql.Delete:
		c.table, c.cascades, stage = cat.ByID(st.Target), true, stage && !st.Rescans
	case *sql.Insert:
		if st.Conflict != nil && st.Conflict.Asked != nil {
			return nil
		}
		c.table, c.cascades, stage = cat.ByID(st.Target), st.Conflict != nil, false
	case *sql.CreateIndex:
		if c.index, stage = !st.Exists, false; c.index {
			c.table = cat.ByID(st.Index.Of)
		}
	case *sql.CreateTable:
		if stage = false; slices.Contains(namesIn(text), "like") { // it may copy the table's columns
			return nil
		}
	case *sql.SetConstraints:
		stage = false
	default:
		return nil
	}
	if r := sql.Returns(b.stmt); len(info.Parts) > 0 || r != nil && r.Asked != nil ||
		info.Varying != "" || info.Routines {
		return nil // it reads or writes more than c says
	}
	if stage {
		c.texts = []string{text}
	}
	return c
}

// maxScriptStatements limits how many statements each row of a table passes through.
const maxScriptStatements = 32

// script is a series of statements on one table, and the transaction without them.
type script struct {
	tableChange
	before, after []bufferedStatement // the rest of the transaction
	drops         []func()
}

// scriptFor returns the script that ends with the statement one, or nil if the transaction has no
// earlier statements on its table, or if they cannot be part of a script.
func (s *session) scriptFor(ctx context.Context, state State, one bufferedStatement) *script {
	if one.Change == nil || one.Change.texts == nil || !s.mayRunJobs() {
		return nil
	}
	list, def := s.txn.Buffer.Statements, one.Change.table
	sc, floor := &script{tableChange: *one.Change}, 0
	if n := len(s.txn.savepoints); n > 0 { // a rollback needs the statements before it as they are
		floor = len(s.txn.savepoints[n-1].buffer.Statements)
	}
	first := len(list)
	for i := len(list) - 1; i >= floor && len(sc.texts) < maxScriptStatements; i-- {
		if !mayReorder(list[i], one) {
			break
		}
		if c := list[i].Change; c.texts != nil && c.table.ID == def.ID {
			first, sc.table, sc.texts = i, c.table, slices.Concat(c.texts, sc.texts)
			sc.reads, sc.drops = slices.Concat(c.reads, sc.reads), append(sc.drops, c.drop)
			sc.migrates = sc.migrates || c.migrates
		}
	}
	committed, err := s.Latest(ctx)
	if err != nil || first == len(list) || !sc.migrates || len(sc.texts) > maxScriptStatements ||
		!sameDefinition(committed.Catalog().ByID(def.ID), sc.table) ||
		slices.ContainsFunc(sc.reads, s.txn.mayHaveChanged) {
		return nil
	}
	sc.before = slices.Clone(list[:first])
	for _, other := range list[first:] {
		if c := other.Change; c.table == nil || c.table.ID != def.ID {
			sc.before = append(sc.before, other)
		} else if c.index {
			sc.after = append(sc.after, other)
		}
	}
	return sc
}

// mayReorder reports whether an earlier statement can be part of the script that ends with last, or
// can run before or after it with the same effect.
func mayReorder(earlier, last bufferedStatement) bool {
	c, def := earlier.Change, last.Change.table
	switch {
	case c == nil || earlier.Role != "":
		return false
	case c.table == nil:
		return true
	case c.table.ID == def.ID:
		return c.index || c.texts != nil && slices.Equal(earlier.Path, last.Path)
	}
	return !slices.Contains(c.reads, def.ID) && (!c.cascades || len(def.References) == 0)
}

func sameDefinition(a, b *catalog.Relation) bool {
	return a != nil && bytes.Equal(catalog.AppendDefinition(nil, a), catalog.AppendDefinition(nil, b))
}

// runScript replaces the statements of a script in the open transaction by its job, and returns the
// command tag of the last, which is b. After an error the transaction must be aborted, because its
// local state no longer matches its buffer.
func (s *session) runScript(
	ctx context.Context, b *bound, one bufferedStatement, sc *script, out pgwire.RowWriter,
) (string, error) {
	s.txn.Buffer.Statements = sc.before
	for _, drop := range sc.drops {
		if drop != nil {
			drop()
		}
	}
	to := s.Sender.(BulkSender)
	j := &job{
		s: s, to: to, id: to.NewLoadID(), def: sc.table, into: qualifiedName(b.state.Catalog(), sc.table),
		text: sc.texts[0], next: sc.texts[1:], path: one.Path, change: &sc.tableChange,
	}
	n, computed, err := j.run(ctx, b.stmt, out)
	if err != nil {
		rej := tx.AsReject(err)
		j.drop(ctx, rej != nil)
		if rej != nil && !computed && strings.HasPrefix(rej.SQLState, "42") && rej.SQLState != "42501" {
			err = dependsOnTxn() // the statements were valid, so they name something uncommitted
		}
		return "", err
	}
	for _, index := range sc.after {
		if _, err := s.runInTxn(ctx, index, &sql.CreateIndex{}, discardWriter{}); err != nil {
			return "", err
		}
	}
	return commandTag(b.stmt, n), nil
}

package pgcatalog

import (
	"maps"
	"slices"
	"strconv"
	"strings"

	"weir/internal/invariant"
	"weir/node/pgwire"
	"weir/stream/catalog"
	"weir/stream/expr"
	"weir/stream/value"
)

// eachSequence calls visit for each sequence.
func (t *tables) eachSequence(visit func(r *catalog.Relation, s *catalog.Sequence)) {
	for _, r := range t.Catalog().All() {
		if r.Sequence != nil {
			visit(r, r.Sequence)
		}
	}
}

// sequences returns the rows of pg_sequence.
func (t *tables) sequences() (out []row) {
	t.eachSequence(func(r *catalog.Relation, s *catalog.Sequence) {
		out = append(out, row{
			"seqrelid": int(r.ID), "seqtypid": int(pgwire.OID(value.Of(s.Type))), "seqstart": int(s.Start),
			"seqincrement": int(s.Increment), "seqmax": int(s.Max), "seqmin": int(s.Min), "seqcache": 1,
			"seqcycle": s.Cycle,
		})
	})
	return out
}

// sequenceRows returns the rows of pg_sequences.
func (t *tables) sequenceRows() (out []row) {
	t.eachSequence(func(r *catalog.Relation, s *catalog.Sequence) {
		out = append(out, row{
			"schemaname": schemaOf(t.Catalog(), r), "sequencename": r.Name, "sequenceowner": r.Owner,
			"data_type": value.Of(s.Type).String(), "start_value": int(s.Start), "min_value": int(s.Min),
			"max_value": int(s.Max), "increment_by": int(s.Increment), "cycle": s.Cycle, "cache_size": 1,
			"last_value": value.NullDatum,
		})
		if t.LastValue == nil {
			return
		}
		if last, called := t.LastValue(r); called {
			out[len(out)-1]["last_value"] = int(last)
		}
	})
	return out
}

// infoSequences returns the rows of information_schema.sequences, in which the parameters of a
// sequence are text.
func (t *tables) infoSequences() (out []row) {
	t.eachSequence(func(r *catalog.Relation, s *catalog.Sequence) {
		standard := infoSchemaType(value.Of(s.Type))
		delete(standard, "udt_name")
		line := row{
			"sequence_catalog": t.Database, "sequence_schema": schemaOf(t.Catalog(), r),
			"sequence_name": r.Name,
		}
		maps.Copy(line, standard)
		for name, v := range sequenceOptions(s) {
			line[name] = v
		}
		line["cycle_option"] = yes(s.Cycle)
		out = append(out, line)
	})
	return out
}

// sequenceOptions returns the parameters of a sequence under their information_schema names.
func sequenceOptions(s *catalog.Sequence) map[string]string {
	return map[string]string{
		"start_value": strconv.FormatInt(s.Start, 10), "increment": strconv.FormatInt(s.Increment, 10),
		"maximum_value": strconv.FormatInt(s.Max, 10), "minimum_value": strconv.FormatInt(s.Min, 10),
	}
}

func yes(b bool) string {
	if b {
		return "YES"
	}
	return "NO"
}

// columnRef identifies a column of a relation.
type columnRef struct {
	of    uint32
	index int
}

// isIdentity reports whether a column owns a sequence as its identity, and not by OWNED BY.
func isIdentity(c catalog.Column, sequence *catalog.Relation) bool {
	return c.Identity != catalog.NoIdentity &&
		slices.Contains(defaultSequences(c.Default), sequence.ID)
}

// identities returns the fields of information_schema.columns that describe identity columns.
func (t *tables) identities() map[columnRef]row {
	out := map[columnRef]row{}
	t.eachSequence(func(r *catalog.Relation, s *catalog.Sequence) {
		table := t.Catalog().ByID(s.Table)
		if table == nil || !isIdentity(table.Columns[s.Column], r) {
			return
		}
		n := sequenceOptions(s)
		out[columnRef{s.Table, s.Column}] = row{
			"is_identity":         "YES",
			"identity_generation": [...]string{"", "ALWAYS", "BY DEFAULT"}[table.Columns[s.Column].Identity],
			"identity_start":      n["start_value"], "identity_increment": n["increment"],
			"identity_maximum": n["maximum_value"], "identity_minimum": n["minimum_value"],
			"identity_cycle": yes(s.Cycle),
		}
	})
	return out
}

// sequenceOwners returns the rows of pg_depend that link sequences to the columns that own them.
func (t *tables) sequenceOwners() (out []row) {
	t.eachSequence(func(r *catalog.Relation, s *catalog.Sequence) {
		table := t.Catalog().ByID(s.Table)
		if table == nil {
			return
		}
		kind := "a"
		if isIdentity(table.Columns[s.Column], r) {
			kind = "i"
		}
		out = append(out, row{
			"classid": classTable, "objid": int(r.ID), "refclassid": classTable, "refobjid": int(table.ID),
			"refobjsubid": numbers(table, []int{s.Column})[0], "deptype": kind,
		})
	})
	return out
}

// serialSequence returns the body of pg_get_serial_sequence.
func (t *tables) serialSequence() expr.Expr {
	of := map[string]string{}
	t.eachSequence(func(r *catalog.Relation, s *catalog.Sequence) {
		if table := t.Catalog().ByID(s.Table); table != nil {
			key := digitsOf(int(table.ID)) + keySeparator + table.Columns[s.Column].Name
			of[key] = displayName(t.Catalog(), r, r.Name, false)
		}
	})
	table := orUnknown(t.relationID(), "relation", argument(0, text))
	return lookup(of, keyOf(table, t.knownColumn()(table, argument(1, text))))
}

// sequenceOf returns the ID of the sequence if e is a call of nextval, currval or setval, or 0.
func sequenceOf(e expr.Expr) uint32 {
	call, ok := e.(*expr.Call)
	if !ok {
		return 0
	}
	switch name, _, _ := strings.Cut(string(call.Fn), "("); name {
	case "nextval", "currval", "setval":
		id, _ := call.Args[0].(expr.Const)
		return uint32(id.D.I)
	}
	return 0
}

// defaultSequences returns the IDs of the sequences that an encoded default uses.
func defaultSequences(of []byte) (ids []uint32) {
	if len(of) == 0 {
		return nil
	}
	e, _, err := expr.DecodeExpr(of)
	invariant.Check(err == nil, "a default does not decode: %v", err)
	expr.Walk(e, func(e expr.Expr) bool {
		if id := sequenceOf(e); id != 0 && !slices.Contains(ids, id) {
			ids = append(ids, id)
		}
		return true
	})
	return ids
}

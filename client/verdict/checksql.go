package verdict

import (
	"bytes"
	"errors"
	"fmt"
	"slices"

	"weir/client/api"
	"weir/client/verify"
	"weir/client/verify/refusal"
	"weir/protocol"
	"weir/protocol/feature"
	"weir/protocol/legacy"
	"weir/stream/catalog"
	"weir/stream/plan"
	"weir/stream/sql"
)

// checkSQL binds the SQL text of a proof file against the proven definitions. It returns an error
// unless the result is exactly the plan that was evaluated, and any AS OF HEIGHT equals the proven
// height. The file must also prove that no relation earlier in the search path shadows a name, and
// must include every function that a call could resolve to.
//
// A file of release 0.1 does not name its dialect, so that is tried second on the protocol versions
// that can have such files.
func checkSQL(rep *verify.Report, want []byte) error {
	err := checkSQLIn(rep.Dialect, rep, want)
	if err != nil && rep.Dialect == verify.Dialect02 && rep.Protocol <= lastProtocolOf01 &&
		checkSQLIn(verify.Dialect01, rep, want) == nil {
		return nil
	}
	return err
}

// checkSQLIn changes the report only if it succeeds.
func checkSQLIn(dialect verify.Dialect, rep *verify.Report, want []byte) error {
	rules := readings(dialect, protocol.For(uint32(rep.Protocol)))
	err := checkSQLUnder(dialect, rules[0], rep, want)
	if err != nil && len(rules) > 1 && checkSQLUnder(dialect, rules[1], rep, want) == nil {
		return nil
	}
	return err
}

func checkSQLUnder(
	dialect verify.Dialect, rules protocol.Rules, rep *verify.Report, want []byte,
) error {
	q, err := bindText(rep, rules)
	if err != nil {
		return err
	}
	if rep.Protocol <= lastProtocolOf01 {
		q.Lock = nil // release 0.1 ignored a locking clause, which does not change the answer
	}
	if err := Provable(q); err != nil {
		return err
	}
	if q.AsOf != nil && *q.AsOf != uint64(rep.Height) {
		return fmt.Errorf("it asks for height %d, but the file proves height %d", *q.AsOf, rep.Height)
	}
	if q.LacksEnum {
		return errors.New("the file lacks the definition of an enum that it uses")
	}
	ambiguities, err := checkMissing(q, rep)
	if err != nil {
		return err
	}
	// Some built-in functions, such as year, give way to a user's, so the file must show that there
	// is none. Version 1 cannot prove names, and the releases before these functions did not need to.
	optional := !q.Functions && (rules.Has(legacy.FlinkNamesUnknown) ||
		!protocol.For(uint32(rep.Protocol)).Supports(feature.NameKeys))
	if (!optional || rep.Callable != nil) && !slices.Equal(q.Callable, rep.Callable) {
		return errors.New("the file does not have exactly the functions that its calls can resolve to")
	}
	// The rules begin at the views of the file. With a further, approved view over it, any table
	// would count as a mere input of that view, and need no approval itself.
	for _, def := range rep.Views {
		if rep.Rules != nil && !slices.Contains(q.Views, def.ID) {
			return fmt.Errorf("it does not use the %s %q", kindOf(def), def.Name)
		}
	}
	if !bytes.Equal(plan.EncodeAs(uint32(want[0]), q.Plan), want) {
		return errors.New("it gives another plan")
	}
	if rep.Rules != nil {
		rep.Rules.SetQuery(rep.SQL, q.Plan)
	}
	rep.Dialect, rep.AsOf = dialect, q.AsOf != nil
	rep.Ambiguities = append(rep.Ambiguities, ambiguities...)
	return nil
}

// checkMissing checks that no schema earlier in the search path has a name that the query uses.
// Releases up to 0.2.0 did not prove that for enums, so their files are only ambiguous.
func checkMissing(q *sql.Select, rep *verify.Report) (ambiguities []string, err error) {
	for _, n := range q.Missing {
		if slices.Contains(rep.Missing, n) {
			continue
		}
		enum, ok := n.Enum()
		if !ok {
			return nil, fmt.Errorf("it may mean another relation %q, which is earlier in the search path",
				n.Name)
		}
		doubt := fmt.Sprintf("the type %s may mean an enum that is earlier in the search path",
			verify.QuoteName(enum))
		if verify.ProvesAllNames(protocol.For(uint32(rep.Protocol))) {
			return nil, errors.New(doubt)
		}
		ambiguities = append(ambiguities, doubt)
	}
	return slices.Compact(ambiguities), nil
}

// Provable returns an *api.Error if the answer to a query depends on anything but the state that a
// file can prove. Nodes and verifiers both call it, so that they refuse the same queries.
func Provable(q *sql.Select) error {
	reject := func(message, hint string) error {
		return &api.Error{SQLState: "0A000", Message: message, Hint: hint}
	}
	switch why, unprovable := errors.AsType[*refusal.Error](verify.Provable(q.Plan)); {
	case q.CallsRoutines:
		return reject("a query that calls a routine which executes statements cannot be proven",
			"Prove the query inside it, or a view of that. A function that only computes can be proven.")
	case q.Collates:
		return reject("a query with a language-specific collation cannot be proven",
			"Prove it without COLLATE.")
	case q.Converts:
		return reject("a query that converts to or from an encoding cannot be proven",
			"Only the constant encoding 'UTF8' can be part of a proof.")
	case unprovable:
		return reject(why.Reason, "")
	case q.Draws || q.Lock != nil:
		return reject("a query with volatile functions, sequences or a locking clause cannot be proven",
			"")
	case q.Role || q.Restricted != "":
		return reject("the query depends on current_user, current_subject or current_setting, and "+
			"cannot be proven", "Write the value as a constant.")
	case q.Unbound:
		return reject("a query whose parameters have no values cannot be proven", "")
	}
	return nil
}

// bindText binds the query of a report against its definitions.
func bindText(rep *verify.Report, rules protocol.Rules) (*sql.Select, error) {
	next := uint32(catalog.FirstUserID)
	for _, s := range rep.Schemas {
		next = max(next, s.ID+1)
	}
	var known []*catalog.Relation
	for _, d := range append(slices.Clip(rep.Relations), rep.Views...) {
		alone := *d // its inputs and parent are not in the file, and not needed
		alone.Inputs, alone.Uses, alone.Of = nil, nil, 0
		known = append(known, &alone)
		next = max(next, d.ID+1)
	}
	for _, f := range rep.Functions {
		next = max(next, f.ID+1)
	}
	cat, err := catalog.LoadSchemas(rep.Schemas, known, rep.Functions, nil, next)
	if err != nil {
		return nil, err
	}
	path := ProvenPath(rep.Path, protocol.For(uint32(rep.Protocol)))
	if rep.Database != nil {
		rules = rules.In(rep.Database.Name)
	}
	return sql.Query(rep.SQL, cat, sql.Options{Rules: rules, Path: path})
}

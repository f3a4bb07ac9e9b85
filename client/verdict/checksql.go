package verdict

import (
	"bytes"
	"errors"
	"fmt"
	"slices"

	"weir/client/verify"
	"weir/client/verify/comet"
	"weir/client/verify/refusal"
	"weir/stream/catalog"
	"weir/stream/plan"
	"weir/stream/sql"
)

// checkSQL binds the SQL text of a proof file against the proven definitions. It returns an error
// unless the result is exactly the plan that was evaluated, and any AS OF HEIGHT equals the proven
// height. The file must also prove that no relation earlier in the search path shadows a name, and
// must include every function that a call could resolve to.
//
// Earlier releases bound the text without the features of protocol version 3, and their proofs
// remain valid. No such release can serve a network of version 3, so the old interpretation is not
// accepted there.
func checkSQL(rep *verify.Report, want []byte) error {
	err := checkSQLWith(rep, want, sql.AllFeatures())
	if err != nil && rep.Protocol <= lastLegacyProtocol &&
		checkSQLWith(rep, want, sql.Features{}) == nil {
		return nil
	}
	return err
}

const lastLegacyProtocol = 2

func checkSQLWith(rep *verify.Report, want []byte, features sql.Features) error {
	q, err := bindText(rep, features)
	if err != nil {
		return err
	}
	if q.AsOf != nil && *q.AsOf != uint64(rep.Height) {
		return fmt.Errorf("it asks for height %d, but the file proves height %d", *q.AsOf, rep.Height)
	}
	if q.LacksEnum {
		return errors.New("the file lacks the definition of an enum that it uses")
	}
	for _, n := range q.Missing {
		if !slices.Contains(rep.Missing, n) {
			return fmt.Errorf("it may mean another relation %q, which is earlier in the search path",
				n.Name)
		}
	}
	// Some built-in functions, such as year, give way to a user's, so the file must show that there
	// is none. Version 1 cannot prove names, and the releases before these functions did not need to.
	optional := !q.Functions && (!features.MoreFunctions || rep.Protocol < 2)
	if (!optional || rep.Callable != nil) && !slices.Equal(q.Callable, rep.Callable) {
		return errors.New("the file does not have exactly the functions that its calls can resolve to")
	}
	if !bytes.Equal(plan.EncodeAs(uint32(want[0]), q.Plan), want) {
		return errors.New("it gives another plan")
	}
	return nil
}

// bindText binds the query of a report against its definitions.
func bindText(rep *verify.Report, features sql.Features) (*sql.Select, error) {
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
	return sql.Query(rep.SQL, cat, sql.Options{Features: features, Path: rep.Path, Schemas: true})
}

// CheckAnswerable returns an error if the query of a proof file cannot be bound or evaluated with
// the file's contents. A node does not find that out, since it only collects the rows. The check
// establishes no trust, and leaves all other faults of the file to Verify.
func CheckAnswerable(file []byte) error {
	e, err := verify.Decode(file)
	if err == nil {
		root := comet.Root{Height: e.StateHeader().Height, Hash: e.StateHeader().Hash()}
		_, err = verify.Verify(file, root, verify.Options{CheckText: checkSQL})
	}
	if code := refusal.CodeOf(err); code == refusal.SQL || code == refusal.Evaluation {
		return fmt.Errorf("the query cannot be proven, because its proof would be %w", err)
	}
	return nil
}

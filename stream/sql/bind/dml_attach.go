package bind

import (
	"strconv"
	"strings"

	"github.com/multigres/multigres/go/common/parser/ast"

	"weir/protocol/feature"
	"weir/stream/catalog"
	"weir/stream/sql/parse"
	"weir/stream/sql/statement"
)

// attach binds COPY ... FROM 'load:...'.
func (b *binder) attach(s *ast.CopyStmt) (statement.Statement, error) {
	st := &statement.Attach{Name: s.Relation.RelName}
	valid := !HasItems(s.Options) || b.rules.Supports(feature.Jobs) && b.loadOptions(s.Options, st)
	if st.Next != nil && !b.rules.Supports(feature.JobScripts) {
		valid = false
	}
	if st.Statement == "" && !st.Staged && st.Merge == 0 {
		kinds := []catalog.Kind{catalog.Table}
		if b.rules.Supports(feature.StreamLoads) && st.Step == 0 {
			kinds = append(kinds, catalog.Stream)
		}
		r, err := b.writeTarget(s.Relation, "copy to", kinds...)
		if err != nil {
			return nil, err
		}
		st.Table = r.ID
	}
	id, err := strconv.ParseUint(strings.TrimPrefix(s.Filename, statement.LoadPrefix), 10, 64)
	if err != nil || id == 0 || !valid || HasItems(s.Attlist) || !parse.IsNil(s.WhereClause) {
		return nil, b.errorf(b.raw.Offset, stateSyntax,
			"attaching a load requires the form COPY table FROM 'load:number'")
	}
	st.Load = id
	return st, nil
}

// loadOptions reads the options of COPY ... FROM 'load:...' into st, and reports whether they are
// valid.
func (b *binder) loadOptions(list *ast.NodeList, st *statement.Attach) bool {
	parents, staged := b.rules.Supports(feature.ParentChecks), b.rules.Supports(feature.StagedJobs)
	for _, n := range Items(list) {
		d, ok := n.(*ast.DefElem)
		if !ok {
			return false
		}
		text, given := settingText(d.Arg)
		number, _ := strconv.ParseUint(text, 10, 64)
		switch {
		case d.Defname == "statement" && st.Statement == "" && text != "":
			st.Statement = text
		case d.Defname == "next" && st.Statement != "" && text != "":
			st.Next = append(st.Next, text)
		case d.Defname == "step" && st.Step == 0:
			rows, err := strconv.ParseInt(text, 10, 32)
			if err != nil || rows < 1 {
				return false
			}
			st.Step = int(rows)
		case d.Defname == "patch" && !st.Patch && !given:
			st.Patch = true
		case d.Defname == "parents" && parents && !st.Parents && !given:
			st.Parents = true
		case d.Defname == "staged" && staged && !st.Staged && !given:
			st.Staged = true
		case d.Defname == "nonce" && st.Staged && st.Nonce == 0 && number != 0:
			st.Nonce = number
		case d.Defname == "merge" && staged && st.Merge == 0 && number != 0:
			st.Merge = number
		default:
			return false
		}
	}
	if (st.Parents || st.Merge != 0) && (st.Step == 0 || st.Statement != "" || st.Staged) ||
		st.Parents && st.Merge != 0 ||
		st.Staged && (st.Patch || st.Next != nil || st.Step == 0 && st.Statement != "") {
		return false
	}
	return !st.Patch || st.Statement != "" && st.Next == nil
}

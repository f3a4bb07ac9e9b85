package parse

import (
	"slices"
	"strconv"

	"github.com/multigres/multigres/go/common/parser"
)

// Joint is the clause JOINT (organisation, ...) [WITH (option = number, ...)] of CREATE ROLE and
// ALTER ROLE.
type Joint struct {
	Role             string
	Creates          bool
	Members          []Name
	Approvals, Share *int // nil if not given
}

// cutJoint removes that clause, which must be all that follows the name of the role.
func (c *cutter) cutJoint() error {
	const first = 3
	if !c.words(0, "create", "role") && !c.words(0, "alter", "role") || !c.words(first, "joint") {
		return nil
	}
	j := &Joint{Role: c.toks[first-1].str, Creates: c.words(0, "create")}
	next, err := c.eachItem(first+1, func(i, end int) error {
		name, err := c.name(i)
		if j.Members = append(j.Members, name); err == nil && end != i+1 {
			return c.syntax(i + 1)
		}
		return err
	})
	if err == nil && c.words(next, "with") {
		next, err = c.eachItem(next+1, func(i, end int) error { return c.jointOption(j, i, end) })
	}
	if err != nil {
		return err
	}
	if next < len(c.toks) {
		return c.syntax(next)
	}
	c.clauses.Joint = j
	c.cut(first, len(c.toks))
	return nil
}

func (c *cutter) jointOption(j *Joint, i, end int) error {
	k := slices.IndexFunc([]string{"approvals", "share"}, c.toks[i].is)
	if k < 0 {
		return syntaxAt(c.source, c.toks[i], "the options of a joint role are approvals and share")
	}
	option := []**int{&j.Approvals, &j.Share}[k]
	if *option != nil {
		return syntaxAt(c.source, c.toks[i], "conflicting or redundant options")
	}
	if end != i+3 || !c.punct(i+1, '=') || c.toks[i+2].kind != parser.ICONST {
		return syntaxAt(c.source, c.toks[i], "the option needs a whole number")
	}
	n, err := strconv.Atoi(c.toks[i+2].str)
	if err != nil {
		return c.syntax(i + 2)
	}
	*option = &n
	return nil
}

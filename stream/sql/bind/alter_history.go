package bind

import (
	"slices"
	"strings"

	"github.com/multigres/multigres/go/common/parser/ast"

	"weir/protocol/feature"
	"weir/stream/catalog"
)

// history binds the ALTER TABLE subcommands that concern a table's history, or set its max_lag.
// known is false for all others.
func (c *alteration) history(cmd *ast.AlterTableCmd) (known bool, err error) {
	list, _ := cmd.Def.(*ast.NodeList)
	options := cmd.Subtype == ast.AT_SetRelOptions || cmd.Subtype == ast.AT_ResetRelOptions
	drops := cmd.Subtype == ast.AT_DropColumn && cmd.Name == "system" && c.b.raw.Clauses.Unversioned
	bounds := slices.ContainsFunc(Items(list), func(n ast.Node) bool {
		d, ok := n.(*ast.DefElem)
		return ok && c.b.isMaxLagOption(c.next, d)
	})
	switch {
	case options && !slices.ContainsFunc(Items(list), aboutHistory) && !bounds:
		return false, nil
	case !options && !drops && !c.addsVersioning(cmd):
		return false, nil
	case !c.b.rules.Supports(feature.Histories):
		return true, c.b.needsVersion3(c.at, "changing the history of a table")
	case c.old.Schema == catalog.Temporary:
		return true, c.b.unsupported(c.at, "changing the history of a temporary table is",
			"Use a permanent table.")
	case !options && drops != c.next.Versioned:
		state := map[bool]string{true: "has no history", false: "has a history already"}[drops]
		return true, c.b.errorf(c.at, "55000", "table %q %s", c.old.Name, state)
	case !options:
		c.b.setHistory(c.next, !drops)
	}
	for _, n := range Items(list) {
		d, _ := n.(*ast.DefElem)
		reset := cmd.Subtype == ast.AT_ResetRelOptions
		if c.b.isMaxLagOption(c.next, d) {
			if err := c.b.maxLagOption(c.next, d, reset); err != nil {
				return true, err
			}
		} else if known, err := c.b.historyOption(c.next, d, reset); err != nil {
			return true, err
		} else if !known {
			return true, c.b.unknownOption(c.next, d)
		}
		if c.old.Versioned && !c.next.Versioned {
			c.dropsHistory = true
		}
	}
	c.dropsHistory = c.dropsHistory || drops && c.old.Versioned
	return true, nil
}

func aboutHistory(n ast.Node) bool {
	d, ok := n.(*ast.DefElem)
	return ok && (strings.HasPrefix(d.Defname, "history") || d.Defname == "retention")
}

// addsVersioning recognises ADD SYSTEM VERSIONING, which the grammar parses as adding a column
// "system" of type "versioning". If such a type exists, that reading takes precedence.
func (c *alteration) addsVersioning(cmd *ast.AlterTableCmd) bool {
	col, ok := cmd.Def.(*ast.ColumnDef)
	if !ok || cmd.Subtype != ast.AT_AddColumn || col.Colname != "system" || col.TypeName == nil {
		return false
	}
	if len(Items(col.TypeName.Names)) != 1 || HasItems(col.Constraints) || cmd.MissingOk ||

		LastPart(col.TypeName.Names) != "versioning" {
		return false
	}
	_, err := c.b.typeName(col.TypeName)
	return err != nil
}

// checkHistory validates the combined effect of all subcommands on the table's history.
func (c *alteration) checkHistory() error {
	if !c.dropsHistory {
		return c.b.checkHistoryRetention(c.next, c.at)
	}
	if c.next.Versioned {
		return c.b.unsupported(c.at, "dropping and adding a history in one statement is",
			"Use two statements.")
	}
	h := c.b.catalog.HistoryOf(c.old)
	if users := c.b.catalog.Users(h.ID); len(users) > 0 {
		u := users[len(users)-1]
		e := c.b.errorf(c.at, stateDependents, "cannot drop %q because %s depends on it",
			h.Name, c.b.dependent(u))
		e.Hint = "Drop the dependents first."
		return e
	}
	return c.b.checkHistoryRetention(c.next, c.at)
}

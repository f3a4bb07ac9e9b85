package bind

import (
	"cmp"
	"slices"
	"strings"

	"github.com/multigres/multigres/go/common/parser/ast"

	"weir/internal/txt"
	"weir/protocol/feature"
	"weir/protocol/legacy"
	"weir/stream/catalog"
	"weir/stream/expr"
	"weir/stream/routine"
	"weir/stream/sql/parse"
	"weir/stream/sql/plpgsql"
	"weir/stream/sql/statement"
	"weir/stream/value"
)

// triggers is a change to the triggers of a table.
type triggers struct {
	*alteration
	list []catalog.Trigger
}

// editTriggers binds a statement that changes nothing but the triggers of a table.
func (b *binder) editTriggers(
	tag string, n *ast.RangeVar, missingOK bool, edit func(*triggers) error,
) (statement.Statement, error) {
	c, err := b.begin(n, ast.OBJECT_TABLE, missingOK)
	if err != nil {
		return nil, err
	}
	if c.st.What = tag; c.old == nil {
		return c.st, nil
	}
	if err := c.editTriggers(edit); err != nil {
		return nil, err
	}
	c.next.SQL = c.old.SQL
	return c.end()
}

func (c *alteration) editTriggers(edit func(*triggers) error) error {
	c.b.Pay(len(c.next.Options.Get(catalog.OptionTriggers)))
	t := &triggers{c, c.next.Triggers()}
	if err := edit(t); err != nil {
		return err
	}
	slices.SortFunc(t.list, func(x, y catalog.Trigger) int { return strings.Compare(x.Name, y.Name) })
	c.next.SetTriggers(t.list)
	return nil
}

func (t *triggers) find(name string) (int, error) {
	i := slices.IndexFunc(t.list, func(o catalog.Trigger) bool { return o.Name == name })
	if i < 0 {
		return -1, t.b.errorf(0, stateNoObject, "trigger %q for table %q does not exist", name,
			t.old.Name)
	}
	return i, nil
}

func (t *triggers) duplicate(name string) error {
	return t.b.errorf(0, "42710", "trigger %q for relation %q already exists", name, t.old.Name)
}

func (b *binder) createTrigger(s *ast.CreateTriggerStmt) (statement.Statement, error) {
	return b.editTriggers("CREATE TRIGGER", s.Relation, false, func(t *triggers) error {
		one, err := t.define(s)
		if err != nil {
			return err
		}
		switch i, _ := t.find(one.Name); {
		case s.Replace && s.IsConstraint:
			return b.unsupported(0, "CREATE OR REPLACE CONSTRAINT TRIGGER is",
				"Drop and create the trigger in one transaction.")
		case i >= 0 && (!s.Replace || t.list[i].Constraint):
			return t.duplicate(one.Name)
		case i >= 0:
			t.list[i] = *one
		case len(t.list) == catalog.MaxTriggers:
			return b.limitf(0, stateProgramLimit, "a table can have at most %d triggers",
				catalog.MaxTriggers)
		default:
			t.list = append(t.list, *one)
		}
		return nil
	})
}

func (t *triggers) define(s *ast.CreateTriggerStmt) (*catalog.Trigger, error) {
	b := t.b
	one := &catalog.Trigger{
		Name: s.Trigname, Before: s.Timing == ast.TRIGGER_TIMING_BEFORE, ForEachRow: s.Row,
		Constraint: s.IsConstraint, Enabled: 'O', Events: catalog.Event(s.Events), // the same bits
	}
	switch {
	case t.old.Kind != catalog.Table || t.old.Linked() || catalog.IsTemporary(t.old.ID):
		return nil, b.unsupported(0, "a trigger on anything but a permanent table of this network is",
			"Write through a procedure instead.")
	case s.Timing == ast.TRIGGER_TIMING_INSTEAD:
		return nil, b.errorf(0, stateWrongObject, "%q is a table", t.old.Name)
	case s.Row && one.Events&catalog.OnTruncate != 0:
		return nil, b.unsupported(0, "TRUNCATE FOR EACH ROW triggers are", "Use FOR EACH STATEMENT.")
	}
	for _, n := range Items(s.Args) {
		text, _ := settingText(n)
		one.Args = append(one.Args, text)
	}
	for _, n := range Items(s.Columns) {
		name, _ := settingText(n)
		i, err := t.column(name)
		if err == nil && slices.Contains(one.Columns, i) {
			err = b.errorf(0, stateDuplicateColumn, "column %q specified more than once", name)
		}
		if one.Columns = append(one.Columns, i); err != nil {
			return nil, err
		}
	}
	readTriggerClauses(b.raw.Text, one)
	f, err := b.functionNamed(&ast.ObjectWithArgs{Objname: s.Funcname}, false)
	if err != nil {
		return nil, err
	}
	if r := b.routineOf(f); r == nil || r.Returns != catalog.ReturnsTrigger {
		return nil, b.errorf(0, "42P17", "function %s must return type trigger", f.Name)
	}
	one.Function = f.ID
	b.noteBinding(catalog.ClassFunction, "", f.Name, f.ID) // the statement needs EXECUTE on it
	return one, cmp.Or(t.transitionTables(s, one), t.checkWhen(one, f))
}

// readTriggerClauses reads the text of WHEN and the timing of a constraint trigger, which the
// grammar drops.
func readTriggerClauses(text string, one *catalog.Trigger) {
	tokens, _ := parse.Tokens(text)
	is := func(i int, word string) bool {
		return tokens[i].Kind == parse.Word &&
			tokens[i].Text == word
	}
	when := 0
	for i := 4; i < len(tokens); i++ {
		switch {
		case is(i, "deferrable") && !is(i-1, "not"):
			one.Timing = max(one.Timing, catalog.Deferrable)
		case is(i, "deferred") && is(i-1, "initially"):
			one.Timing = catalog.InitiallyDeferred
		case is(i, "when") && when == 0:
			when = i + 1
		case when > 0 && is(i-1, "execute") && (is(i, "function") || is(i, "procedure")):
			one.When = text[tokens[when+1].Start:tokens[i-3].End]
		}
	}
}

func (t *triggers) transitionTables(s *ast.CreateTriggerStmt, one *catalog.Trigger) error {
	for _, n := range Items(s.Transitions) {
		table := n.(*ast.TriggerTransition)
		name, events, word := &one.OldTable, catalog.OnDelete, "OLD"
		if table.IsNew {
			name, events, word = &one.NewTable, catalog.OnInsert, "NEW"
		}
		switch invalid := func(m string) error { return t.b.errorf(0, "42P17", "%s", m) }; {
		case !table.IsTable:
			return t.b.unsupported(0, "ROW variable naming in the REFERENCING clause is",
				"Use OLD TABLE or NEW TABLE.")
		case one.Before:
			return invalid("transition table name can only be specified for an AFTER trigger")
		case one.Events&(one.Events-1) != 0 || one.Events == catalog.OnTruncate || one.Columns != nil:
			return t.b.unsupported(0,
				"transition tables for TRUNCATE, for several events or with a column list are",
				"Create one trigger for each event, without a column list.")
		case one.Events&(events|catalog.OnUpdate) == 0:
			return invalid(word + " TABLE can only be specified for an " + events.String() +
				" or UPDATE trigger")
		case *name != "" || table.Name == one.OldTable || table.Name == one.NewTable:
			return invalid("a transition table or its name is specified more than once")
		}
		*name = table.Name
	}
	return nil
}

// checkWhen validates the condition of a trigger that calls f. The condition is stored as text and
// bound again when it fires, which must not change its meaning.
func (t *triggers) checkWhen(one *catalog.Trigger, f *catalog.Function) error {
	if one.When == "" {
		return nil
	}
	b := t.b
	u, err := plpgsql.CompileWhen(one.When, b.Meter)
	if err != nil {
		return err
	}
	row, err := b.rowType(t.next)
	if err != nil {
		return err
	}
	in := whenFrame(u, row)
	newRow, oldRow := len(in.Types)-2, len(in.Types)-1
	opts := b.bodyOptions()
	meant, meantErr := Fragment(u, 0, in, b.catalog, opts, nil)
	opts.Path = whenPath(b.catalog, t.next, f, b.routineOf(f))
	bound, err := Fragment(u, 0, in, b.catalog, opts, nil)
	invalid := func(m string) error { return b.errorf(0, "42P17", "%s", m) }
	switch {
	case meantErr == nil && (err != nil || !expr.Equal(meant.Expr, bound.Expr)):
		return b.unsupported(0, "a name in WHEN that depends on the session's search path is",
			"Qualify it with its schema.")
	case err != nil:
		e := *b.asError(err)
		e.Position = 0
		return &e
	case bound.Statement != nil:
		return b.errorf(0, stateUnsupported, "cannot use subquery in trigger WHEN condition")
	case !one.ForEachRow && len(bound.Uses) > 0:
		return invalid("statement trigger's WHEN condition cannot reference column values")
	case one.Events&catalog.OnInsert != 0 && slices.Contains(bound.Uses, oldRow):
		return invalid("INSERT trigger's WHEN condition cannot reference OLD values")
	case one.Events&catalog.OnDelete != 0 && slices.Contains(bound.Uses, newRow):
		return invalid("DELETE trigger's WHEN condition cannot reference NEW values")
	case one.Before && t.readsGenerated(bound.Expr, newRow):
		return invalid("BEFORE trigger's WHEN condition cannot reference NEW generated columns")
	}
	one.When = WithExplicitLiterals(one.When, bound.SettingUses, len(expressionPrefix))
	return t.noteUses(one, bound.Bindings)
}

// whenFrame returns the variables of a condition, whose last two are NEW and OLD.
func whenFrame(u *plpgsql.Unit, row value.Type) statement.Frame {
	types := make([]routine.Type, len(u.Variables))
	types[len(types)-2].Type, types[len(types)-1].Type = row, row
	return statement.Frame{Types: types, ListsLiterals: true}
}

// whenPath returns the search path of the condition of a trigger on table that calls f.
func whenPath(
	cat *catalog.Catalog, table *catalog.Relation, f *catalog.Function, r *catalog.Routine,
) []string {
	return slices.Concat([]string{cat.SchemaName(table.Schema)}, r.Path,
		[]string{cat.SchemaName(f.Schema), catalog.PublicName})
}

// WhenBindings returns the objects that the condition of a trigger names when it fires, or nil if
// it cannot be bound.
func WhenBindings(
	cat *catalog.Catalog, table *catalog.Relation, t *catalog.Trigger,
) []catalog.Binding {
	if len(t.Uses) == 0 {
		return nil
	}
	u, err := plpgsql.CompileWhen(t.When, nil)
	row, rowErr := table.RowType()
	if err != nil || rowErr != nil {
		return nil
	}
	f := cat.FunctionByID(t.Function)
	opts := statement.Options{Path: whenPath(cat, table, f, f.Routine())}
	bound, err := Fragment(u, 0, whenFrame(u, row), cat, opts, nil)
	if err != nil {
		return nil
	}
	return bound.Bindings
}

// noteUses sets one.Uses. A row type is refused, because its relation can be renamed, altered and
// dropped without regard to the triggers of other tables.
func (t *triggers) noteUses(one *catalog.Trigger, bindings []catalog.Binding) error {
	for _, o := range bindings {
		if r := t.b.catalog.ByID(o.ID); r != nil && r.Kind != catalog.Enum && r.Sequence == nil {
			return t.b.unsupported(0, "naming the row type of "+r.Name+" in WHEN is",
				"Use a composite type, or test the condition in the trigger's function.")
		}
		one.Uses = append(one.Uses, o.ID)
	}
	slices.Sort(one.Uses)
	one.Uses = slices.Compact(one.Uses)
	return nil
}

const recreateTrigger = "Drop the trigger first, and create it again in the same transaction."

// checkNotInWhen refuses a new name or schema for a function, type or sequence that the condition
// of a trigger names, since that is stored as text.
func (b *binder) checkNotInWhen(id uint32, name string) error {
	if !b.rules.Supports(feature.Triggers) {
		return nil
	}
	used := b.catalog.ByID(id)
	for _, r := range b.catalog.All() {
		if used != nil && used.Sequence != nil && used.Owner != r.Owner {
			continue // a role without any privilege on a sequence must not be able to pin its name
		}
		if trigger := b.namedInWhen(r, id); trigger != "" {
			return b.unsupported(0, "renaming or moving "+name+", which trigger "+trigger+
				" on table "+r.Name+" names in WHEN, is", recreateTrigger)
		}
	}
	return nil
}

// namedInWhen returns the name of a trigger of r whose condition names a function or type, or "".
func (b *binder) namedInWhen(r *catalog.Relation, id uint32) string {
	b.Pay(1 + len(r.Options.Get(catalog.OptionTriggers))/8)
	for _, t := range r.Triggers() {
		if slices.Contains(t.Uses, id) {
			return t.Name
		}
	}
	return ""
}

// readsGenerated reports whether e reads a generated column of the row in a variable.
func (t *triggers) readsGenerated(e expr.Expr, variable int) (found bool) {
	shown := t.next.ShownColumns()
	computed := func(c int) bool { return t.next.Columns[c].Computed }
	expr.Walk(e, func(e expr.Expr) bool {
		if f, ok := e.(*expr.Field); ok && expr.VariableOf(f.Arg) == variable {
			found = found || computed(shown[f.Index])
			return false
		}
		found = found || expr.VariableOf(e) == variable && slices.ContainsFunc(shown, computed)
		return true
	})
	return found
}

func (b *binder) dropTrigger(s *ast.DropStmt) (statement.Statement, error) {
	name, n := objectOnTable(s.Objects)
	return b.editTriggers("DROP TRIGGER", n, s.MissingOk, func(t *triggers) error {
		i, err := t.find(name)
		if err == nil {
			t.list = slices.Delete(t.list, i, i+1)
		} else if s.MissingOk {
			b.notice("00000",
				txt.Sprintf("trigger %q for relation %q does not exist, skipping", name, n.RelName), "")
			return nil
		}
		return err
	})
}

// objectOnTable splits the grammar's form of "name ON table".
func objectOnTable(list *ast.NodeList) (name string, table *ast.RangeVar) {
	parts, _ := NameParts(list)
	parts = append([]string{"", ""}, parts...)
	n := len(parts)
	return parts[n-1], &ast.RangeVar{SchemaName: parts[n-3], RelName: parts[n-2]}
}

func (b *binder) renameTrigger(s *ast.RenameStmt) (statement.Statement, error) {
	return b.editTriggers("ALTER TRIGGER", s.Relation, false, func(t *triggers) error {
		if i, _ := t.find(s.Newname); i >= 0 {
			return t.duplicate(s.Newname)
		}
		i, err := t.find(s.Subname)
		if err == nil {
			t.list[i].Name = s.Newname
		}
		return err
	})
}

// triggerStates has the value of Trigger.Enabled for each subcommand of ALTER TABLE that sets it.
var triggerStates = map[ast.AlterTableType]byte{
	ast.AT_EnableTrig: 'O', ast.AT_EnableTrigAll: 'O', ast.AT_EnableTrigUser: 'O',
	ast.AT_DisableTrig: 'D', ast.AT_DisableTrigAll: 'D', ast.AT_DisableTrigUser: 'D',
	ast.AT_EnableAlwaysTrig: 'A', ast.AT_EnableReplicaTrig: 'R',
}

// enableTriggers binds ENABLE and DISABLE TRIGGER. Foreign keys are always enforced.
func (c *alteration) enableTriggers(cmd *ast.AlterTableCmd) error {
	if cmd.Subtype == ast.AT_EnableTrigAll {
		c.next.Options = c.next.Options.With(catalog.OptionActionsDisabled, "")
	} else if cmd.Subtype == ast.AT_DisableTrigAll &&
		len(c.old.References)+len(c.b.catalog.ReferredBy(c.old.ID)) > 0 {
		if c.b.rules.Has(legacy.DisabledActionsRun) {
			c.b.legacyDisabledKeysNotice()
		} else {
			c.next.Options = c.next.Options.With(catalog.OptionActionsDisabled, "true")
		}
	}
	return c.editTriggers(func(t *triggers) (err error) {
		for i := range t.list {
			if cmd.Name == "" || cmd.Name == t.list[i].Name {
				t.list[i].Enabled = triggerStates[cmd.Subtype]
			}
		}
		if cmd.Name != "" {
			_, err = t.find(cmd.Name)
		}
		return err
	})
}

// followColumns adapts the triggers of a table to its renamed columns. A trigger that names a
// dropped column is dropped by CASCADE. Otherwise that, and changing the column's type, is
// rejected.
func (c *alteration) followColumns(t *triggers) error {
	var kept []catalog.Trigger
	for _, one := range t.list {
		used := slices.Clone(one.Columns)
		tokens, _ := parse.Tokens(one.When)
		if err := c.checkComputedRows(&one, tokens); err != nil {
			return err
		}
		for k := len(tokens) - 1; k >= 2; k-- {
			name := tokens[k]
			if i := columnNamed(c.old.Columns, name.Text); i >= 0 && tokens[k-1].Text == "." &&
				endsInRow(tokens[:k-1]) {
				if used = append(used, i); c.next.Columns[i].Name != name.Text {
					one.When = one.When[:name.Start] + parse.QuoteIdent(c.next.Columns[i].Name) +
						one.When[name.End:]
				}
			}
		}
		c.b.Pay(len(used) + len(tokens)*len(c.old.Columns)/16)
		i := slices.IndexFunc(used, func(i int) bool {
			return i < len(c.old.Columns) &&
				(c.next.Columns[i].Dropped() || c.next.Columns[i].Type != c.old.Columns[i].Type)
		})
		switch {
		case i < 0:
			kept = append(kept, one)
		case !c.next.Columns[used[i]].Dropped():
			return c.b.errorf(0, stateUnsupported,
				"cannot alter type of a column used in a trigger definition")
		case !c.b.cascades():
			e := c.b.errorf(0, stateDependents,
				"cannot drop column %s of table %s because other objects depend on it",
				c.old.Columns[used[i]].Name, c.old.Name)
			e.Detail, e.Hint = "trigger "+one.Name+" depends on it.", useCascade
			return e
		default:
			c.b.cascadeNotice([]string{"trigger " + one.Name + " on table " + c.old.Name})
		}
	}
	t.list = kept
	return nil
}

// checkComputedRows refuses changing a column that a trigger's condition may select from a computed
// row, as in (coalesce(NEW, OLD)).a. Its tokens do not tell that from a field of another type.
func (c *alteration) checkComputedRows(one *catalog.Trigger, tokens []parse.Token) error {
	wholeRows, changed := 0, ""
	for k, token := range tokens {
		switch {
		case k < 2 || tokens[k-1].Text != ".":
			if token.Text == "new" || token.Text == "old" {
				wholeRows++
			}
		case token.Text == "*":
		case endsInRow(tokens[:k-1]):
			wholeRows--
		default:
			if i := columnNamed(c.old.Columns, token.Text); i >= 0 && (c.next.Columns[i].Dropped() ||
				c.next.Columns[i].Name != token.Text || c.next.Columns[i].Type != c.old.Columns[i].Type) {
				changed = token.Text
			}
		}
	}
	if changed == "" || wholeRows <= 0 && len(one.Uses) == 0 { // a function can return a row too
		return nil
	}
	return c.b.unsupported(0, "changing column "+changed+", which trigger "+one.Name+
		" may select from a computed row in WHEN, is", recreateTrigger)
}

// endsInRow reports whether the last of some tokens are NEW or OLD, also as in (NEW) or (NEW.*).
func endsInRow(tokens []parse.Token) bool {
	text := func(i int) string {
		if i < 0 {
			return ""
		}
		return tokens[i].Text
	}
	i, depth := len(tokens)-1, 0
	for ; text(i) == ")"; i-- {
		depth++
	}
	if text(i) == "*" && text(i-1) == "." {
		i -= 2
	}
	found := text(i) == "new" || text(i) == "old"
	for ; found && depth > 0; depth-- {
		i--
		found = text(i) == "("
	}
	return found
}

// mayFireTriggers reports whether a statement writes a table that has triggers, itself or through
// the actions of foreign keys.
func (b *binder) mayFireTriggers(st statement.Statement) bool {
	var changed []uint32
	if s, ok := st.(*statement.Truncate); ok {
		changed = slices.Clone(s.Tables)
	}
	list := []statement.Statement{st}
	for _, p := range b.info.Parts {
		list = append(list, p.Statement)
	}
	for _, s := range list {
		r := b.catalog.ByID(statement.Target(s))
		if insert, ok := s.(*statement.Insert); ok && insert.Conflict == nil && r != nil {
			if b.fires(r, catalog.OnInsert) {
				return true
			}
		} else if r != nil {
			changed = append(changed, r.ID)
		}
	}
	for i := 0; i < len(changed); i++ {
		if b.fires(b.catalog.ByID(changed[i]), ^catalog.Event(0)) {
			return true
		}
		for _, child := range b.catalog.ReferredBy(changed[i]) {
			if b.PaySearch(len(changed)); !slices.Contains(changed, child.ID) {
				changed = append(changed, child.ID)
			}
		}
	}
	return false
}

// Fires reports whether a relation has an enabled trigger for one of some events.
func Fires(r *catalog.Relation, events catalog.Event) bool {
	return slices.ContainsFunc(r.Triggers(), func(t catalog.Trigger) bool { return t.Fires(events) })
}

func (b *binder) fires(r *catalog.Relation, events catalog.Event) bool {
	b.Pay(len(r.Options.Get(catalog.OptionTriggers)) / 8)
	return Fires(r, events)
}

package routine

import (
	"slices"

	"weir/app/tx"
	"weir/app/writeset"
	"weir/stream/catalog"
	bytecode "weir/stream/routine"
	"weir/stream/sql"
	"weir/stream/value"
)

// Applies implements writeset.Routines.
func (x *executor) Applies(f *writeset.Firing) (bool, *tx.Reject) {
	if f.Trigger.When == "" {
		return true, nil
	}
	function, err := x.compile(f.Trigger.Function)
	if err != nil {
		return false, tx.RejectError(err)
	}
	c, err := x.compileWhen(f.Trigger.When)
	if err != nil {
		return false, tx.RejectError(err)
	}
	caller, outer, settings := x.context, x.s.Rights(), x.s.MarkSettings()
	defer func() { x.context = caller }()
	defer x.s.Restore(outer)
	x.s.EnterDefinition(f.Table.Owner)
	x.separate(outer)
	x.fixed, x.private, x.stored, x.author = true, true, true, f.Table.Owner
	x.path = append([]string{x.s.Catalog().SchemaName(f.Table.Schema)}, function.ownPath...)
	frame := bytecode.NewFrame(c.Program)
	frame.Set(c.Result+1, f.New, f.Row)
	frame.Set(c.Result+2, f.Old, f.Row)
	h := &host{executor: x, compiled: c, bound: make([]*bound, 1)}
	d, _, err := h.Eval(frame, 0)
	if err == nil {
		err = h.Charge(stepsPerUnit, 0)
	}
	if err != nil {
		return false, tx.RejectError(err)
	}
	return d.Bool(), x.returnSettings(settings, nil, &caller, x.author)
}

// Fire implements writeset.Routines.
func (x *executor) Fire(f *writeset.Firing) (value.Datum, *tx.Reject) {
	c, err := x.compile(f.Trigger.Function)
	if err != nil {
		return value.NullDatum, tx.RejectError(err)
	}
	h, frame := &host{executor: x, compiled: c, firing: f}, bytecode.NewFrame(c.Program)
	for _, name := range []string{f.Trigger.OldTable, f.Trigger.NewTable} {
		if f.Transition != nil {
			h.tables = append(h.tables, sql.Transition{Name: name, Type: f.Row})
		}
	}
	frame.Types[c.Result].Type = f.Row
	if err = h.Charge(len(f.Trigger.Args), x.setVariables(frame, c.Result+1, f)); err == nil {
		err = x.run(h, frame)
	}
	if err != nil {
		return value.NullDatum, tx.RejectError(err)
	}
	return frame.Values[c.Result], nil
}

// setVariables sets plpgsql.TriggerVariables, and returns the bytes that it has allocated.
func (x *executor) setVariables(frame *bytecode.Frame, first int, f *writeset.Firing) int {
	t, when, level := f.Trigger, "AFTER", "STATEMENT"
	if t.Before {
		when = "BEFORE"
	}
	if t.ForEachRow {
		level = "ROW"
	}
	text, args := value.Of(value.Text), value.NullDatum
	if n := len(t.Args); n > 0 {
		list := make([]value.Datum, n)
		for i, a := range t.Args {
			list[i] = value.NewText(a)
		}
		args = value.NewShapedArray(text, []value.Dim{{Len: n, Lower: 0}}, list)
	}
	frame.Set(first, f.New, f.Row)
	frame.Set(first+1, f.Old, f.Row)
	for i, d := range []value.Datum{
		value.NewText(t.Name), value.NewText(when), value.NewText(level), value.NewText(f.Event.String()),
		value.NewInt8(int64(f.Table.ID)), value.NewText(f.Table.Name), value.NewText(f.Table.Name),
		value.NewText(x.s.Catalog().SchemaName(f.Table.Schema)), value.NewInt4(int32(len(t.Args))),
	} {
		frame.Set(first+2+i, d, value.Of(d.Kind))
	}
	frame.Set(first+11, args, value.ArrayOf(text))
	return len(args.S)
}

// Defer implements writeset.Routines.
func (x *executor) Defer(f *writeset.Firing) func() *tx.Reject {
	s := x.s
	queued, rights, custom := x.context, s.Rights(), s.MarkSettings()
	return func() *tx.Reject {
		def := s.Catalog().ByID(f.Table.ID)
		same := func(t catalog.Trigger) bool { // whatever its name is now
			return t.Constraint && t.Function == f.Trigger.Function && t.Events == f.Trigger.Events &&
				slices.Equal(t.Args, f.Trigger.Args)
		}
		if def == nil || def != f.Table && !slices.ContainsFunc(def.Triggers(), same) {
			return nil // the trigger has been dropped
		}
		defer func(c context, before writeset.SettingsMark, hasSession bool) {
			x.context, s.Custom, s.HasSession = c, s.SettingsSince(before), hasSession
		}(x.context, s.MarkSettings(), s.HasSession)
		// It is nested in whatever fires it now, not in what has queued it.
		x.path, x.settings, s.Custom = queued.path, queued.settings, s.SettingsSince(custom)
		x.author, x.statement, s.HasSession = s.Member.Role, nil, false
		if firing, ok := s.Routines.(*executor); ok {
			x.depth, x.triggers, x.author = firing.depth, firing.triggers, firing.author
		}
		defer x.attach(true)()
		outer := s.Rights()
		s.Resume(rights)
		_, rej := x.Fire(f)
		if err := s.Leave(outer, true, x.fail(rej)); err != nil {
			rej = tx.RejectError(err)
			rej.Private = x.failed
		}
		return rej
	}
}

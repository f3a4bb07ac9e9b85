package ddl

import (
	"cmp"

	"github.com/multigres/multigres/go/common/parser/ast"

	"weir/stream/catalog"
	"weir/stream/sql/scope"
	"weir/stream/value"
)

// A materialized view is computed under the session settings with which it was created. Its options
// record those that differ from the defaults, so that a dump recreates the same view in any
// session.

// viewSetting binds a view option that overrides a session setting, such as WITH (timezone = ...).
func (b *Binder) viewSetting(r *catalog.Relation, d *ast.DefElem) error {
	text, _ := scope.SettingText(d.Arg)
	if _, err := b.Options.Settings.Set(d.Defname, text); err != nil {
		return b.At(d.Location(), err)
	}
	r.Options = r.Options.With(d.Defname, b.Options.Settings.Get(d.Defname))
	return nil
}

// recordSettings stores the non-default settings in the options of a view whose query depends on
// them.
func (b *Binder) recordSettings(r *catalog.Relation) {
	if !b.Options.SessionZones || len(b.SettingUses) == 0 {
		return
	}
	for _, name := range b.Options.Settings.Changed() {
		r.Options = r.Options.With(name, b.Options.Settings.Get(name))
	}
}

// settingOption is the prefix of the options that record the settings under which the literals of a
// plain view or function were parsed.
const settingOption = "weir.setting."

// WithBindings returns o extended with the settings and name bindings that are needed to bind the
// statement's text again.
func (b *Binder) WithBindings(o catalog.Options, list []catalog.Binding) catalog.Options {
	if len(b.SettingUses) > 0 {
		for _, name := range b.Options.Settings.Changed() {
			o = o.With(settingOption+name, b.Options.Settings.Get(name))
		}
	}
	return o.WithBindings(list)
}

// RecordedSettings returns the settings that WithBindings or recordSettings has recorded in o.
func RecordedSettings(o catalog.Options) (s value.Settings) {
	for _, name := range value.SettingNames() {
		if to := cmp.Or(o.Get(settingOption+name), o.Get(name)); to != "" {
			_, _ = s.Set(name, to) // the value was validated when it was stored
		}
	}
	return s
}

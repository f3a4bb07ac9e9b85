package ddl

import (
	"github.com/multigres/multigres/go/common/parser/ast"

	"weir/stream/catalog"
	"weir/stream/sql/scope"
	"weir/stream/value"
)

// A materialized view computes under the settings that it was created with. Its options name those
// that are not the defaults, so that a dump creates the same view in any session.

// viewSetting binds the view under WITH (timezone = ...) or another setting.
func (b *Binder) viewSetting(r *catalog.Relation, d *ast.DefElem) error {
	text, _ := scope.SettingText(d.Arg)
	if _, err := b.Options.Settings.Set(d.Defname, text); err != nil {
		return b.At(d.Location(), err)
	}
	r.Options = r.Options.With(d.Defname, b.Options.Settings.Get(d.Defname))
	return nil
}

// recordSettings notes the settings of a view whose query depends on them.
func (b *Binder) recordSettings(r *catalog.Relation) {
	if !b.Options.SessionZones || len(b.SettingUses) == 0 {
		return
	}
	for _, name := range b.Options.Settings.Changed() {
		r.Options = r.Options.With(name, b.Options.Settings.Get(name))
	}
}

// settingOption begins the names of the options that keep the settings under which the literals of
// a plain view or a function were read.
const settingOption = "weir.setting."

// WithBindings adds to some options what is needed to bind the text of the statement again.
func (b *Binder) WithBindings(o catalog.Options, list []catalog.Binding) catalog.Options {
	if len(b.SettingUses) > 0 {
		for _, name := range b.Options.Settings.Changed() {
			o = o.With(settingOption+name, b.Options.Settings.Get(name))
		}
	}
	return o.WithBindings(list)
}

// RecordedSettings returns the settings that WithBindings has added to some options.
func RecordedSettings(o catalog.Options) (s value.Settings) {
	for _, name := range value.SettingNames() {
		if to := o.Get(settingOption + name); to != "" {
			_, _ = s.Set(name, to) // it was accepted before
		}
	}
	return s
}

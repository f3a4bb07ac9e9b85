package bind

import (
	"cmp"

	"github.com/multigres/multigres/go/common/parser/ast"

	"weir/protocol/feature"
	"weir/stream/catalog"
	"weir/stream/sql/parse"
	"weir/stream/value"
)

// A materialized view is computed under the session settings with which it was created. Its options
// record those that differ from the defaults, so that a dump recreates the same view in any
// session.

// viewSetting binds a view option that overrides a session setting, such as WITH (timezone = ...).
func (b *binder) viewSetting(r *catalog.Relation, d *ast.DefElem) error {
	text, _ := settingText(d.Arg)
	if err := parse.Set(&b.opts.Settings, d.Defname, text, b.rules); err != nil {
		return b.positioned(d.Location(), err)
	}
	r.Options = r.Options.With(d.Defname, b.opts.Settings.Get(d.Defname))
	return nil
}

// recordSettings stores the non-default settings in the options of a view whose query depends on
// them.
func (b *binder) recordSettings(r *catalog.Relation) {
	if !b.rules.Supports(feature.SessionZones) || len(b.info.SettingUses) == 0 {
		return
	}
	for _, name := range b.opts.Settings.Changed() {
		r.Options = r.Options.With(name, b.opts.Settings.Get(name))
	}
}

// settingOption is the prefix of the options that record the settings under which the literals of a
// plain view or function were parsed.
const settingOption = "weir.setting."

// withBindings returns o extended with the settings and name bindings that are needed to bind the
// statement's text again.
func (b *binder) withBindings(o catalog.Options, list []catalog.Binding) catalog.Options {
	if len(b.info.SettingUses) > 0 {
		o = b.withSettings(o)
	}
	return o.WithBindings(list)
}

// withSettings returns o extended with the settings that differ from their defaults.
func (b *binder) withSettings(o catalog.Options) catalog.Options {
	for _, name := range b.opts.Settings.Changed() {
		o = o.With(settingOption+name, b.opts.Settings.Get(name))
	}
	return o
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

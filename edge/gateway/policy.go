package gateway

import (
	"cmp"
	"fmt"

	"weir/edge/decode"
	"weir/edge/settings"
	"weir/edge/source"
)

// gapsSetting tells the user how to give a source a stream for its gaps.
var gapsSetting = `gaps = "gaps" (--gaps gaps), after ` + fmt.Sprintf(gapsStream, "gaps")

// bad returns the setting in effect for records that cannot be stored. The source must be open.
func (in *input) bad() string {
	if in.source.Noisy && !in.rule.Debezium {
		return cmp.Or(in.settings.Bad, settings.BadAside)
	}
	return cmp.Or(in.settings.Bad, settings.BadRefuse)
}

// onConflict returns the setting in effect for duplicate keys, or "" if it depends on whether the
// message has a key. The source must be open.
func (in *input) onConflict() string {
	switch {
	case in.settings.OnConflict != "":
		return in.settings.OnConflict
	case in.rule.Debezium || in.source.Replicate != nil:
		return settings.OnConflictReplace
	case in.source.Keyed:
		return ""
	}
	return settings.OnConflictRefuse
}

// needs lists the settings without which the source could lose data unnoticed, and does not start.
func (in *input) needs(o *source.Instance) (needs []string) {
	s := in.settings
	if in.rule.Debezium && s.Bad == settings.BadAside {
		needs = append(needs, `bad = "refuse", because a change event is never skipped`)
	}
	needs = append(needs, decode.CheckConnector(in.rule, s.Connector, o.Apicurio)...)
	if o.Lossy && s.Gaps == "" && (len(s.To) > 0 || s.Record != "") {
		needs = append(needs, "a record of the input that it loses: "+gapsSetting)
	}
	return needs
}

// formerly lists the settings that restore the defaults of release 0.3.0, each with its price.
func (in *input) formerly(o *source.Instance) (former []string) {
	s := in.settings
	if o.Replicate != nil || len(s.To) == 0 {
		return nil
	}
	if o.Formerly != "" {
		former = append(former, o.Formerly)
	}
	if in.rule.Debezium {
		return append(former, "verified=COLUMN in the frame, to store values that may have been lost")
	}
	if s.Bad == "" && !o.Noisy {
		former = append(former, `bad = "aside", to go on without the records that do not fit`)
	}
	if s.OnConflict == "" {
		former = append(former, `on_conflict = "replace", to let any record overwrite a table's row`)
	}
	if !in.rule.Round {
		former = append(former, "round in the frame, to drop the digits that do not fit a column")
	}
	return former
}

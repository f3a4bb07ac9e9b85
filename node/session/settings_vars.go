package session

import (
	"maps"
	"slices"
	"strings"

	"weir/app/auth"
	"weir/node/pgcatalog"
	"weir/node/pgwire"
	"weir/stream/sql"
)

// Vars holds the settings of a session, keyed by their lower-case names.
type Vars map[string]string

// defaultSettings returns the settings of a session that has changed none.
func defaultSettings() Vars {
	return Vars{
		"application_name": "", "client_encoding": "UTF8",
		"datestyle": "ISO, MDY", "intervalstyle": "postgres", "timezone": "UTC",
		"standard_conforming_strings": "on", "server_version": "15.0", searchPath: "",
		"transaction_isolation": "read committed", "server_encoding": "UTF8",
		"integer_datetimes": "on", "extra_float_digits": "1", "client_min_messages": "notice",
		"server_version_num": "150000", "max_index_keys": "32", "max_identifier_length": "63",
		"default_transaction_isolation": "read committed", "default_transaction_read_only": "off",
		"transaction_read_only": "off", "is_superuser": "off", "statement_timeout": "0",
		"lock_timeout": "0", "lc_collate": "C", "lc_ctype": "C", "bytea_output": "hex",
		"jit": "off", "wal_level": "logical", "wal_segment_size": "16MB", "data_directory_mode": "0700",
		transactionDeferrable: "off", defaultDeferrable: "off",
		commitWait: defaultCommitWait, idleInTxnTimeout: defaultIdleInTxnTimeout, sessionTimeout: "0",
		MaxLag: "", linearizable: "off", readSuspended: "off", roleSetting: noRole,
		pgcatalog.DumpLoses: "off",
	}
}

// newSettings returns the settings of a new session. Those in the startup message are validated
// as by SET, except that an attempt to change a fixed one is ignored.
func newSettings(p pgwire.StartupParams) (Vars, error) {
	scope, given := varScope{Vars: defaultSettings(), Role: p.User}, startupSettings(p.Options)
	scope.Vars["application_name"] = p.ApplicationName
	for _, name := range slices.Sorted(maps.Keys(given)) {
		_, fixed := pgcatalog.IsSetting(name)
		if isProtocolParameter(name) || fixed || auth.IsVoted(name) ||
			name == searchPath && given[name] == "" {
			continue
		}
		if err := scope.set(&sql.Set{Name: name, Value: given[name]}); err != nil {
			return nil, err
		}
	}
	return scope.Vars, nil
}

// isProtocolParameter reports whether a parameter of the startup message is no setting.
func isProtocolParameter(name string) bool {
	return slices.Contains([]string{"user", "database", "options", "replication"}, name) ||
		strings.HasPrefix(name, "_pq_.")
}

// isCustomSetting reports whether a name has a prefix, as in app.tenant.
func isCustomSetting(name string) bool { return strings.Contains(name, ".") }

// unset removes a setting that has no default. As in PostgreSQL, a custom one becomes empty.
func (v Vars) unset(name string) {
	if v[name] = ""; !isCustomSetting(name) {
		delete(v, name)
	}
}

// restore replaces the settings with an earlier copy, unless that is nil.
func (v Vars) restore(earlier Vars) {
	if earlier == nil {
		return
	}
	for name := range v {
		v.unset(name)
	}
	maps.Copy(v, earlier)
}

// startupSettings returns the settings in a startup message, keyed by lower-case name. Parameters
// of the message override those in "options", which PGOPTIONS fills with -c name=value.
func startupSettings(params map[string]string) map[string]string {
	out := map[string]string{}
	for _, word := range strings.Fields(strings.ReplaceAll(params["options"], `\ `, "\x00")) {
		word = strings.TrimPrefix(strings.TrimPrefix(word, "-c"), "--")
		if name, to, ok := strings.Cut(word, "="); ok {
			out[strings.ToLower(strings.ReplaceAll(name, "-", "_"))] = strings.ReplaceAll(to, "\x00", " ")
		}
	}
	for _, name := range slices.Sorted(maps.Keys(params)) {
		key, to := strings.ToLower(name), params[name]
		if key == "datestyle" && out[key] != "" { // the style and the field order are set independently
			if both, err := (Vars{key: out[key]}).Normalize(key, to); err == nil {
				to = both
			}
		}
		out[key] = to
	}
	return out
}

// settingDisplayName returns the name of a setting with PostgreSQL's capitalisation.
func settingDisplayName(name string) string {
	return pgcatalog.SettingNamed(strings.ToLower(name)).Name
}

// The settings that make the current transaction, and later ones, read-only.
const (
	transactionReadOnly = "transaction_read_only"
	defaultReadOnly     = "default_transaction_read_only"
)

// linearizable makes a statement see every write that any node acknowledged before it began.
const linearizable = "weir.linearizable"

// boolSpellings lists the accepted values of a Boolean setting, and onOff how SHOW displays them.
var (
	boolSpellings = map[string]bool{
		"on": true, "true": true, "yes": true, "1": true, "t": true, "y": true,
		"off": false, "false": false, "no": false, "0": false, "f": false, "n": false,
	}
	onOff = map[bool]string{true: "on", false: "off"}
)

package session

import (
	"maps"
	"slices"
	"strings"

	"weir/node/pgwire"
)

// Vars are the session variables that clients set and read.
type Vars map[string]string

// newSettings has the variables of a session that begins.
func newSettings(p pgwire.StartupParams) Vars {
	v := Vars{
		"application_name": p.ApplicationName, "client_encoding": "UTF8",
		"datestyle": "ISO, MDY", "intervalstyle": "postgres", "timezone": "UTC",
		"standard_conforming_strings": "on", "server_version": "15.0", searchPath: "",
		"transaction_isolation": "read committed", "server_encoding": "UTF8",
		"integer_datetimes": "on", "extra_float_digits": "1", "client_min_messages": "notice",
		"server_version_num": "150000", "max_index_keys": "32", "max_identifier_length": "63",
		"default_transaction_isolation": "read committed", "default_transaction_read_only": "off",
		"transaction_read_only": "off", "is_superuser": "off", "statement_timeout": "0",
		"lock_timeout": "0", "lc_collate": "C", "lc_ctype": "C", "bytea_output": "hex",
		"jit": "off", "wal_level": "logical", "wal_segment_size": "16MB", "data_directory_mode": "0700",
		commitWait: defaultCommitWait, blockTimeout: defaultBlockTimeout, sessionTimeout: "0",
		MaxLag: "0", linearizable: "off",
	}
	for k, x := range asked(p.Options) {
		x, err := v.Checked(k, x)
		if err != nil {
			continue
		}
		if isTime(k) {
			d, err := ParseTime(k, x)
			if err != nil {
				continue
			}
			x = shownTime(d)
		}
		if k == ReadOnly || k == defaultReadOnly || k == linearizable {
			on, known := switches[strings.ToLower(x)]
			if !known {
				continue
			}
			x = onOff[on]
		}
		if _, err := checkPath(x); k == searchPath && err != nil {
			continue
		}
		if _, known := v[k]; known && !constant(k) {
			v[k] = x
		}
	}
	v[ReadOnly], v[Isolation] = v[defaultReadOnly], v[defaultIsolation]
	return v
}

// checkSettings refuses a startup message that asks for a value which SET would refuse, of a
// setting that changes results.
func checkSettings(p pgwire.StartupParams) error {
	all := asked(p.Options)
	for _, name := range slices.Sorted(maps.Keys(all)) {
		if _, err := (Vars{}).Checked(name, all[name]); err != nil {
			return err
		}
	}
	return nil
}

// asked are the settings of a startup message, by names in lower case: those in "options", which
// PGOPTIONS fills with -c name=value, and above them its parameters.
func asked(params map[string]string) map[string]string {
	out := map[string]string{}
	for _, word := range strings.Fields(strings.ReplaceAll(params["options"], `\ `, "\x00")) {
		word = strings.TrimPrefix(strings.TrimPrefix(word, "-c"), "--")
		if name, to, ok := strings.Cut(word, "="); ok {
			out[strings.ToLower(strings.ReplaceAll(name, "-", "_"))] = strings.ReplaceAll(to, "\x00", " ")
		}
	}
	for _, name := range slices.Sorted(maps.Keys(params)) {
		key, to := strings.ToLower(name), params[name]
		if key == "datestyle" && out[key] != "" { // its two parts are set separately
			if both, err := (Vars{key: out[key]}).Checked(key, to); err == nil {
				to = both
			}
		}
		out[key] = to
	}
	return out
}

// constant reports whether nobody can set a variable.
func constant(name string) bool {
	switch name {
	case "server_version", "server_version_num", "server_encoding", "integer_datetimes",
		"max_index_keys", "max_identifier_length", "is_superuser", "lc_collate", "lc_ctype",
		"wal_level", "wal_segment_size", "data_directory_mode":
		return true
	}
	return false
}

// shownName is how PostgreSQL spells a variable.
func shownName(name string) string {
	for _, n := range []string{"TimeZone", "DateStyle", "IntervalStyle"} {
		if strings.EqualFold(n, name) {
			return n
		}
	}
	return strings.ToLower(name)
}

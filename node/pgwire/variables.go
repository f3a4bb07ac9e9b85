package pgwire

import (
	"slices"
	"strings"

	"github.com/jackc/pgx/v5/pgproto3"

	"weir/stream/value"
)

// reportedVariable is a variable whose value is sent in a ParameterStatus message at startup and
// after each change.
type reportedVariable struct{ name, lower, initial string }

// reportedVariables lists the reported variables that a session can change.
var reportedVariables = []reportedVariable{
	{"application_name", "application_name", ""},
	{"client_encoding", "client_encoding", "UTF8"},
	{"DateStyle", "datestyle", "ISO, MDY"},
	{"default_transaction_read_only", "default_transaction_read_only", "off"},
	{"IntervalStyle", "intervalstyle", "postgres"},
	{"standard_conforming_strings", "standard_conforming_strings", "on"},
	{"TimeZone", "timezone", "UTC"},
}

// isBelow reports whether client_min_messages suppresses a notice. INFO is always sent.
func isBelow(severity, minimum string) bool {
	notice := severity == "" || severity == "NOTICE"
	return strings.EqualFold(minimum, "warning") && notice ||
		strings.EqualFold(minimum, "error") && (notice || severity == "WARNING")
}

// reportVariables sends a ParameterStatus message for each variable that has changed since it was
// last reported.
func (c *conn) reportVariables() error {
	if c.out.variables == nil {
		return nil
	}
	for i, v := range reportedVariables {
		now := c.out.variables(v.lower)
		if now == c.told[i] {
			continue
		}
		c.told[i] = now
		if err := c.out.send(&pgproto3.ParameterStatus{Name: v.name, Value: now}); err != nil {
			return err
		}
	}
	return nil
}

// initialParameters returns the ParameterStatus messages that are sent at startup.
func (c *conn) initialParameters(p StartupParams) []pgproto3.BackendMessage {
	c.told = make([]string, len(reportedVariables))
	var out []pgproto3.BackendMessage
	add := func(name, val string) {
		out = append(out, &pgproto3.ParameterStatus{Name: name, Value: val})
	}
	for i, v := range reportedVariables {
		val := v.initial
		if c.out.variables != nil {
			val = c.out.variables(v.lower)
		} else if v.name == "application_name" {
			val = p.ApplicationName
		}
		c.told[i] = val
		add(v.name, val)
	}
	add("in_hot_standby", "off")
	add("integer_datetimes", "on")
	add("is_superuser", "off")
	add("server_encoding", "UTF8")
	add("server_version", strings.TrimSpace("15.0 (Weir "+c.server.config.Version)+")")
	add("session_authorization", p.User)
	return out
}

// SetFormatSource registers the function that returns the session's settings for parsing and
// formatting values.
func (n *Connection) SetFormatSource(get func() value.Settings) {
	if n != nil {
		n.c.formats = get
	}
}

// settings returns the session's current settings for parsing and formatting values.
func (c *conn) settings() value.Settings {
	if c.formats == nil {
		return value.Settings{}
	}
	return c.formats()
}

// inputSettings returns the session's settings if they affect how one of the types is parsed.
func (c *conn) inputSettings(types []value.Type) value.Settings {
	if !slices.ContainsFunc(types, func(t value.Type) bool { return t.InputAspects() != 0 }) {
		return value.Settings{}
	}
	return c.settings()
}

// SetNarrowNumerics registers the function for format.Input.Narrow.
func (n *Connection) SetNarrowNumerics(narrow func() bool) {
	if n != nil {
		n.c.narrow = narrow
	}
}

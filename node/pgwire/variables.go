package pgwire

import (
	"strings"

	"github.com/jackc/pgx/v5/pgproto3"

	"weir/node/pgwire/format"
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

// reportVariables sends a ParameterStatus message for each variable that has changed since it was
// last reported.
func (c *conn) reportVariables() error {
	if c.variables == nil {
		return nil
	}
	for i, v := range reportedVariables {
		now := c.variables(v.lower)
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
		if c.variables != nil {
			val = c.variables(v.lower)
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

// parseText parses a parameter in text format.
func (c *conn) parseText(t value.Type, text string) (value.Datum, error) {
	if c.formats == nil || t.InputAspects() == 0 {
		return format.ParseValue(t, text)
	}
	d, err := c.formats().Parse(text, t)
	if err != nil {
		return value.Datum{}, err
	}
	return d, nil
}

package pgwire

import (
	"strings"

	"github.com/jackc/pgx/v5/pgproto3"

	"weir/stream/value"
)

// variable is one whose value clients are told, at the beginning and after each change.
type variable struct{ name, begins string }

// changing are the variables that a session can change.
var changing = []variable{
	{"application_name", ""},
	{"client_encoding", "UTF8"},
	{"DateStyle", "ISO, MDY"},
	{"default_transaction_read_only", "off"},
	{"IntervalStyle", "postgres"},
	{"standard_conforming_strings", "on"},
	{"TimeZone", "UTC"},
}

// tellVariables tells the client what has changed since it was told last.
func (c *conn) tellVariables() error {
	if c.variables == nil {
		return nil
	}
	for _, v := range changing {
		now := c.variables(strings.ToLower(v.name))
		if now == c.told[v.name] {
			continue
		}
		c.told[v.name] = now
		if err := c.out.send(&pgproto3.ParameterStatus{Name: v.name, Value: now}); err != nil {
			return err
		}
	}
	return nil
}

// greetings are the variables that a client is told first.
func (c *conn) greetings(p StartupParams) []pgproto3.BackendMessage {
	c.told = map[string]string{}
	var out []pgproto3.BackendMessage
	say := func(name, is string) {
		out = append(out, &pgproto3.ParameterStatus{Name: name, Value: is})
	}
	for _, v := range changing {
		is := v.begins
		if c.variables != nil {
			is = c.variables(strings.ToLower(v.name))
		} else if v.name == "application_name" {
			is = p.ApplicationName
		}
		c.told[v.name] = is
		say(v.name, is)
	}
	say("in_hot_standby", "off")
	say("integer_datetimes", "on")
	say("is_superuser", "off")
	say("server_encoding", "UTF8")
	say("server_version", strings.TrimSpace("15.0 (Weir "+c.server.config.Version)+")")
	say("session_authorization", p.User)
	return out
}

// Formats makes the connection read and write values as the settings of its session say.
func (n *Connection) Formats(of func() value.Settings) {
	if n != nil {
		n.c.formats = of
	}
}

// settings are those of the session now.
func (c *conn) settings() value.Settings {
	if c.formats == nil {
		return value.Settings{}
	}
	return c.formats()
}

// parseText reads a parameter in text format.
func (c *conn) parseText(t value.Type, text string) (value.Datum, error) {
	if c.formats == nil || t.InputAspects() == 0 {
		return c.server.config.ParseText(t, text)
	}
	d, err := c.formats().Parse(text, t)
	if err != nil {
		return value.Datum{}, err
	}
	return d, nil
}

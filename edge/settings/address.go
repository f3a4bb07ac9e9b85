package settings

import (
	"fmt"
	"net"
	"net/url"
	"slices"
	"strconv"
	"strings"
)

// Address is a parsed KIND:TARGET?OPTIONS, such as serial:/dev/ttyUSB0?9600,8n1 or
// kafka:broker:9092/till.
type Address struct {
	Kind, Target string
	// Options holds the options after the question mark. The code that opens the address must reject
	// those that it does not know; see Only.
	Options url.Values
}

// Parse parses an address.
func Parse(text string) (a Address, err error) {
	kind, rest, ok := strings.Cut(text, ":")
	if !ok || kind == "" {
		return a, fmt.Errorf("%q names no kind of source or target: write it as "+
			"serial:/dev/ttyUSB0 or tcp:127.0.0.1:4001", text)
	}
	target, options, _ := strings.Cut(rest, "?")
	a = Address{Kind: kind, Target: strings.TrimPrefix(target, "//")}
	// Unlike in HTML forms, a plus sign is literal, as in AT+CSQ or plant/+/kwh.
	if a.Options, err = url.ParseQuery(strings.ReplaceAll(options, "+", "%2B")); err != nil {
		return a, fmt.Errorf("options of %q: %w", text, err)
	}
	return a, nil
}

// Only returns an error if the address has an option that is not in known.
func (a *Address) Only(known ...string) error {
	for name := range a.Options {
		if slices.Contains(known, name) {
			continue
		}
		if len(known) == 0 {
			return fmt.Errorf("%s has no option %q: it takes none", a.Kind, name)
		}
		return fmt.Errorf("%s has no option %q: it has %s", a.Kind, name, strings.Join(known, ", "))
	}
	return nil
}

// Switch returns an error if an option that is turned on by its presence has a value that says off.
func (a *Address) Switch(name string) error {
	if v := a.Options.Get(name); slices.Contains([]string{"false", "off", "no", "0"},
		strings.ToLower(v)) {
		return fmt.Errorf("%s=%s is not supported: omit the option to turn it off", name, v)
	}
	return nil
}

// Listen returns the target as an address to listen on. The host defaults to loopback, so that a
// port is exposed to other machines only explicitly, as in 0.0.0.0:4001.
func (a *Address) Listen() (string, error) {
	host, port, err := net.SplitHostPort(a.Target)
	if err != nil {
		host, port = "", a.Target
	}
	if n, err := strconv.ParseUint(port, 10, 16); err != nil {
		return "", fmt.Errorf("%q has no port: write it as %s:127.0.0.1:4001", a.Target, a.Kind)
	} else if host == "" {
		host, port = "127.0.0.1", strconv.FormatUint(n, 10)
	}
	return net.JoinHostPort(host, port), nil
}

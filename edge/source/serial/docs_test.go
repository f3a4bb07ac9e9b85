package serial

import (
	"os"
	"regexp"
	"strings"
	"testing"

	"weir/edge/serialserver"
	"weir/edge/settings"
	"weir/edge/source"
	"weir/edge/source/modbus"
)

// TestDocs opens the sources in docs/guides/serial.md, and checks that the options on that page
// exist.
func TestDocs(t *testing.T) {
	page, err := os.ReadFile("../../../docs/guides/serial.md")
	if err != nil {
		t.Fatal(err)
	}
	file := ""
	for _, block := range strings.Split(string(page), "```toml\n")[1:] {
		text, _, _ := strings.Cut(block, "```")
		file += text
	}
	s, err := settings.Decode([]byte(file))
	if err != nil {
		t.Fatal(err)
	}
	for i := range s.Source {
		at, err := settings.Parse(s.Source[i].From)
		if err != nil {
			t.Fatal(err)
		}
		open := map[string]source.Open{"serial": Open, "modbus": modbus.Open}[at.Kind]
		env := source.Env{Log: t.Logf, Record: &fakeSpool{}}
		if _, err := open(t.Context(), &s.Source[i], at, env); err != nil {
			t.Error(err)
		}
	}
	addresses := regexp.MustCompile("`((?:tcp|rfc2217|pty|connect|pair|udp|modbus):[^`]+)`")
	found := addresses.FindAllStringSubmatch(string(page), -1)
	if len(found) < 9 {
		t.Errorf("the page has %d addresses", len(found))
	}
	for _, a := range found {
		if _, err := serialserver.Parse([]string{a[1]}); err != nil {
			t.Error(err)
		}
	}
	options := regexp.MustCompile("(?m)^\\| `([a-z_]+=[^`]*)`.*?\\| ([a-z0-9, ]+) \\|")
	targets := map[string]string{"pty": "/run/x", "connect": "host:1", "udp": "1", "modbus": "1"}
	_, table, _ := strings.Cut(string(page), "### Options")
	for _, o := range options.FindAllStringSubmatch(table, -1) {
		for _, kind := range strings.Split(o[2], ", ") {
			target := targets[kind]
			if target == "" {
				target = "1"
			}
			if _, err := serialserver.Parse([]string{kind + ":" + target + "?" + o[1]}); err != nil {
				t.Error(err)
			}
		}
	}
}

package settings

import (
	"strings"
	"testing"
	"time"
)

const whole = `
spool = { dir = "/var/lib/weir-edge", max = "2GiB" }
clock_wait = "1m"

[network.plant]
nodes = ["https://node1:9348", "https://node2:9348"]

[network.test]
nodes = ["http://test:9348"]
required = false
role = "tests"

[[source]]
name   = "scale1"
from   = "serial:/dev/serial/by-id/usb-scale?9600,8n1"
frame  = "line"
match  = '^(?P<kg>[0-9.]+) kg (?P<item>\w+)$'
time   = "received"
to     = ["plant.weights", "test.public.weights"]
serve  = ["tcp:127.0.0.1:4001", "rfc2217:127.0.0.1:4002", "pty:/run/weir/scale1"]
record = "plant.line_log"

[[sink]]
name = "out"
from = "plant.weights"
to   = "files:/srv/weights"
`

func TestDecode(t *testing.T) {
	s, err := Decode([]byte(whole))
	if err != nil {
		t.Fatal(err)
	}
	if s.Spool.Max != 2<<30 || s.ClockWait != Duration(time.Minute) || s.Source[0].Key != "scale1" ||
		s.Network["plant"].Role != DefaultRole || !*s.Network["plant"].Required ||
		*s.Network["test"].Required {
		t.Errorf("%+v", s)
	}
	if n, r := s.Relation("test.public.weights"); n != "test" || r != "public.weights" {
		t.Error(n, r)
	}
}

// TestRefused checks that each invalid configuration yields a specific error message.
func TestRefused(t *testing.T) {
	const source = "[[source]]\nname = \"a\"\nfrom = \"tcp:1\"\nto = [\"r\"]\n"
	for text, want := range map[string]string{
		"":                             "nothing to do",
		source + "fram = \"line\"\n":   `line 5: "source.fram" is not a known key`,
		source + "wait = \"soon\"\n":   `line 5: "soon" is not a duration`,
		source + "wait = 5\n":          "wait = 5 has no unit",
		source + source:                `two sources have the name "a"`,
		"[[source]\n":                  "line 1",
		"spool = {max = \"much\"}\n":   `"much" is not a size`,
		source + "gaps = \"\"\nto = 1": "line 6",
		"[[source]]\nname = \"a b\"\n": `not "a b"`,
		"[[source]]\nname = \"" + strings.Repeat("a", 33) + "\"\n":          "1 to 32 letters",
		"[[source]]\nname = \"a\"\n":                                        "has no address",
		"[[source]]\nname = \"a\"\nfrom = \"tcp:1\"\n":                      "has no target",
		"[network.a]\n" + source:                                            `network "a" has no nodes`,
		"[network.a]\nnodes=[\"x\"]\n[network.b]\nnodes=[\"y\"]\n" + source: "write a.r",
		"[network.a]\nnodes=[\"x\"]\n[network.b]\nnodes=[\"y\"]\n[[source]]\nname = \"a\"\n" +
			"from = \"tcp:1\"\nto = [\"a.r\"]\ngaps = \"b.g\"\n": `network "b", which receives no rows`,
	} {
		if _, err := Decode([]byte(text)); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%q\ngives %v, not %q", text, err, want)
		}
	}
	longest := strings.Replace(source, `"a"`, `"`+strings.Repeat("a", 32)+`"`, 1)
	if _, err := Decode([]byte(longest)); err != nil {
		t.Error(err)
	}
}

func TestAddress(t *testing.T) {
	for text, want := range map[string]string{
		"tcp:4001": "127.0.0.1:4001", "tcp::4001": "127.0.0.1:4001", "tcp:0.0.0.0:4001": "0.0.0.0:4001",
		"tcp:[::1]:4001": "[::1]:4001", "tcp:localhost": "", "tcp:": "", "tcp:70000": "",
	} {
		a, err := Parse(text)
		if err != nil {
			t.Fatal(err)
		}
		if got, _ := a.Listen(); got != want {
			t.Errorf("%s listens at %q, not %q", text, got, want)
		}
	}
	if a, err := Parse("serial:/dev/ttyUSB0?on_open=AT+CSQ%0D"); err != nil ||
		a.Options.Get("on_open") != "AT+CSQ\r" {
		t.Errorf("a plus is read as %q: %v", a.Options.Get("on_open"), err)
	}
	a, err := Parse("serial:/dev/ttyUSB0?9600,8n1&rs485=true")
	if err != nil || a.Target != "/dev/ttyUSB0" || !a.Options.Has("9600,8n1") ||
		a.Only("9600,8n1") == nil || a.Only("9600,8n1", "rs485") != nil {
		t.Error(a, err)
	}
	if _, err := Parse("/dev/ttyUSB0"); err == nil {
		t.Error("a path is taken for an address")
	}
}

func FuzzDecodeSettings(f *testing.F) {
	f.Add([]byte(whole))
	f.Add([]byte("[[source]]\nname = \"a\"\nfrom = \"tcp:1\"\nto = [\"\"]"))
	f.Fuzz(func(_ *testing.T, text []byte) {
		_, _ = Decode(text) // must not panic
	})
}

func TestFalseDoesNotTurnAnOptionOn(t *testing.T) {
	a, err := Parse("webhook:8080?open=False&tls&rtu=true")
	if err != nil || a.Switch("open") == nil || a.Switch("tls") != nil || a.Switch("rtu") != nil {
		t.Error(a, err)
	}
}

package config

import (
	"fmt"
	"os"
	"strings"
	"testing"
)

func TestListeners(t *testing.T) {
	for _, c := range []struct {
		text            string
		warned, refused bool
	}{
		{"[tls]", false, false},
		{"[listen]\nhttp = 'localhost:9348'\n[tls]", false, false},
		{"[listen]\nhttp = ''\n[tls]", false, false},
		{"[listen]\nhttp = '[::1]:9348'\n[tls]", false, false},
		{"[listen]\nhttp = '0.0.0.0:9348'\n[tls]", false, true},
		{"[listen]\nhttp = ':9348'\n[tls]", false, true},
		{"[listen]\nhttp = 'alpha.example:9348'\n[tls]", false, true},
		{"[listen]\nhttp = '0.0.0.0:9348'", false, true}, // predates the section
		{"[listen]\nhttp = '0.0.0.0:9348'\n[tls]\ncert = 'a'\nkey = 'b'", false, false},
		{"[listen]\nhttp = '0.0.0.0:9348'\n[access]\n[tls]\ncert = 'a'\nkey = 'b'", false, false},
		{"[listen]\nmetrics = '127.0.0.1:9349'\n[access]\n[tls]", false, false},
		{"[listen]\nmetrics = '0.0.0.0:9349'\n[access]\n[tls]", true, false}, // metrics reveal names
		{"[listen]\nmetrics = ':9349'", true, false},
		{"[listen]\nhttp = '0.0.0.0:9348'\n[access]", false, true},
		{"[listen]\npg = '0.0.0.0:9347'", false, true},
		{"[listen]\npg = '0.0.0.0:9347'\n[tls]\n[access]", false, true},
		{"[listen]\npg = '0.0.0.0:9347'\n[access]\n[tls]\ncert = 'a'\nkey = 'b'", false, false},
		{"[access]", false, false},
		{"[access]\ntrust_local = true", false, true}, // as earlier releases wrote it
		{"[access]\ntrust_local = true\nreviewed = true", false, false},
	} {
		conf, err := Parse([]byte(c.text))
		if err != nil {
			t.Fatal(err)
		}
		if warning, err := conf.CheckListeners(); (warning != "") != c.warned ||
			(err != nil) != c.refused {
			t.Errorf("%q: warning %q, %v", c.text, warning, err)
		}
	}
	for _, text := range []string{"cert = 'a'", "key = 'a'", "client_ca = 'a'"} {
		if _, err := Parse([]byte("[tls]\n" + text)); err == nil {
			t.Errorf("[tls] with %s alone is taken", text)
		}
	}
}

func TestAdmittedPeers(t *testing.T) {
	ids := make([]string, MaxAdmitted+1)
	for i := range ids {
		ids[i] = fmt.Sprintf("%040x", i)
	}
	c := Default()
	for n, fits := range map[int]bool{MaxAdmitted: true, MaxAdmitted + 1: false} {
		c.Peers.Admit = ids[:n]
		got, err := Parse([]byte(c.Text()))
		if (err == nil) != fits || fits && len(got.Peers.Admit) != n {
			t.Errorf("%d ids: %v", n, err)
		}
	}
	for _, id := range []string{"", strings.Repeat("A", 40), strings.Repeat("a", 41)} {
		if _, err := Parse([]byte("[peers]\nadmit = ['" + id + "']")); err == nil {
			t.Errorf("%q is taken for an id", id)
		}
	}
}

// TestContainers checks that the configurations shipped with a release expose only protected
// listeners.
func TestContainers(t *testing.T) {
	docker, err := os.ReadFile("../../packaging/container/weir.toml")
	if err != nil {
		t.Fatal(err)
	}
	manifest, err := os.ReadFile("../../packaging/container/kubernetes.yaml")
	if err != nil {
		t.Fatal(err)
	}
	_, settings, _ := strings.Cut(string(manifest), "weir.toml: |")
	settings, _, _ = strings.Cut(settings, "\n---")
	for name, text := range map[string]string{"Docker": string(docker), "Kubernetes": settings} {
		c, err := Parse([]byte(text))
		if err != nil {
			t.Fatalf("%s: %v", name, err)
		}
		warning, err := c.CheckListeners()
		if err != nil || c.TrustsLocal() || !c.Encrypted() || IsLocal(c.Listen.PG) ||
			!strings.Contains(warning, "metrics on 0.0.0.0:9349") {
			t.Errorf("%s: %+v: %q, %v", name, c.Listen, warning, err)
		}
	}
}

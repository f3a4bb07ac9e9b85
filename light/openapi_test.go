package light

import (
	"strings"
	"testing"

	"gopkg.in/yaml.v3"

	"weir/node/httpapi"
)

// TestOpenAPIHasEveryRoute also checks that the file marks the routes that light nodes lack.
func TestOpenAPIHasEveryRoute(t *testing.T) {
	var file struct {
		Paths map[string]map[string]struct{ Summary string }
	}
	if err := yaml.Unmarshal([]byte(httpapi.OpenAPI), &file); err != nil {
		t.Fatal(err)
	}
	described := map[string]bool{}
	for path, methods := range file.Paths {
		for method, op := range methods {
			if !strings.HasSuffix(op.Summary, "Full nodes only.") {
				described[strings.ToUpper(method)+" "+path] = true
			}
		}
	}
	at := &httpBackend{}
	for _, r := range httpapi.New(at, httpapi.Options{Routes: at.Routes(nil)}).Routes() {
		route := strings.NewReplacer("{$}", "", "...", "").Replace(r.Pattern)
		if !described[route] {
			t.Errorf("%s is missing from node/httpapi/openapi.yaml", route)
		}
		delete(described, route)
	}
	if len(described) > 0 {
		t.Errorf("light nodes do not serve %v", described)
	}
}

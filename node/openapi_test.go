package node_test

import (
	"slices"
	"strings"
	"testing"

	"gopkg.in/yaml.v3"

	"weir/node/httpapi"
)

// checkOpenAPI checks that the OpenAPI file describes exactly the routes that a node registers.
func checkOpenAPI(t *testing.T, patterns []string) {
	t.Helper()
	var file struct{ Paths map[string]map[string]any }
	if err := yaml.Unmarshal([]byte(httpapi.OpenAPI), &file); err != nil {
		t.Fatal(err)
	}
	var described, served []string
	for path, methods := range file.Paths {
		for method := range methods {
			described = append(described, strings.ToUpper(method)+" "+path)
		}
	}
	for _, p := range patterns {
		served = append(served, strings.NewReplacer("{$}", "", "...", "").Replace(p))
	}
	slices.Sort(described)
	if slices.Sort(served); !slices.Equal(described, served) {
		t.Errorf("node/httpapi/openapi.yaml has\n%q\nbut the node serves\n%q", described, served)
	}
}

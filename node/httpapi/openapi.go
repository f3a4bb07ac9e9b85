package httpapi

import (
	_ "embed"
	"io"
	"net/http"
)

// OpenAPI describes every route of full and light nodes. docs/reference/http-api.md is generated
// from it.
//
//go:embed openapi.yaml
var OpenAPI string

func serveOpenAPI(w http.ResponseWriter, _ *http.Request) error {
	w.Header().Set("Content-Type", "application/yaml")
	w.Header().Set("X-Content-Type-Options", "nosniff")
	_, _ = io.WriteString(w, OpenAPI) // an error means that the client has disconnected
	return nil
}

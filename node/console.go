package node

import (
	"compress/gzip"
	"encoding/json"
	"fmt"
	"net/http"
	"strings"

	"weir/client/api"
	"weir/node/httpapi"
)

// consoleRoutes returns the endpoints that only the pages of the web console use.
func (n *assembly) consoleRoutes() []httpapi.Route {
	var counter rowCounter
	return []httpapi.Route{{
		Pattern: "GET " + api.PathGenesis,
		Handle: func(w http.ResponseWriter, _ *http.Request) error {
			w.Header().Set("Content-Type", "application/json")
			_, _ = w.Write(n.gen.File) // a write error means that the client has disconnected
			return nil
		},
	}, {
		Pattern: "GET " + api.PathRelations,
		Handle: func(w http.ResponseWriter, r *http.Request) error {
			s := n.app.Snapshot()
			if s == nil {
				return notFound("the network has no block yet")
			}
			readable := readsAll(r.Context(), &state{Snapshot: s, app: n.app, key: n.key})
			brief := r.URL.Query().Get("brief") != ""
			list, err := listRelations(s, &counter, n.viewWatermarks, readable, brief)
			if err != nil {
				return err
			}
			for i := range list.Relations {
				one := &list.Relations[i]
				// Work reveals how many rows a view reads and emits.
				if work := n.count.work.peak(one.ID); work > 0 && !one.Private &&
					readable(s.Catalog.ByID(one.ID).Inputs) {
					one.Work = work
				}
			}
			return sendList(w, r, list)
		},
	}}
}

// viewWatermarks returns the current watermarks of a view.
func (n *assembly) viewWatermarks(view uint32) []int64 {
	if v := n.app.Running(view); v != nil {
		return v.Marks
	}
	return nil
}

// sendList writes v as JSON. The list may contain hundreds of definitions, so it is compressed if
// the client accepts gzip.
func sendList(w http.ResponseWriter, r *http.Request, v any) error {
	raw, err := json.Marshal(v)
	if err != nil {
		return fmt.Errorf("write the list of relations: %w", err)
	}
	h := w.Header()
	h.Set("Content-Type", "application/json; charset=utf-8")
	h.Set("X-Content-Type-Options", "nosniff")
	h.Add("Vary", "Accept-Encoding")
	if !strings.Contains(r.Header.Get("Accept-Encoding"), "gzip") {
		_, _ = w.Write(raw) // a write error means that the client has disconnected
		return nil
	}
	h.Set("Content-Encoding", "gzip")
	z, _ := gzip.NewWriterLevel(w, gzip.BestSpeed)
	_, _ = z.Write(raw)
	_ = z.Close()
	return nil
}

package iceberg

import (
	"bytes"
	"encoding/json"
	"fmt"
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"
)

// oddCatalog has one table, and uses the freedoms that the REST specification gives it. Iceberg's
// own server, against which package export tests, uses none of them.
type oddCatalog struct {
	spelling *strings.Replacer // of schemas
	refusal  int               // the status for a token that is not the newest
	issued   int
	revoked  int // tokens up to this one
	schemas  []json.RawMessage
	current  int // the schema
	snapshot Snapshot
}

func (c *oddCatalog) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	w.Header().Set("Content-Type", "application/json")
	if strings.HasSuffix(r.URL.Path, "/tokens") {
		c.issued++
		fmt.Fprintf(w, `{"access_token":"%d","token_type":"bearer"}`, c.issued)
		return
	}
	if r.Header.Get("Authorization") != fmt.Sprint("Bearer ", c.issued) || c.issued <= c.revoked {
		w.WriteHeader(c.refusal)
		return
	}
	var commit struct {
		Updates []struct {
			Action   string
			Schema   object
			SchemaID int `json:"schema-id"`
			Snapshot Snapshot
		}
	}
	_ = json.NewDecoder(r.Body).Decode(&commit) // a GET has no body
	for _, u := range commit.Updates {
		switch u.Action {
		case "add-schema":
			u.Schema["schema-id"] = 40 + len(c.schemas)
			c.schemas = append(c.schemas, []byte(c.spelling.Replace(string(must(json.Marshal(u.Schema))))))
		case "set-current-schema":
			c.current = u.SchemaID
		case "add-snapshot":
			c.snapshot = u.Snapshot
		}
	}
	_ = json.NewEncoder(w).Encode(object{"metadata": object{
		"schemas": c.schemas, "current-schema-id": c.current, "current-snapshot-id": c.snapshot.ID,
	}})
}

// publisher returns a function that publishes one more snapshot of a table with all types.
func (c *oddCatalog) publisher(t *testing.T) func() error {
	server := httptest.NewServer(c)
	t.Cleanup(server.Close)
	env := map[string]string{credentialVariable: "weir:secret"}
	client := must(OpenCatalog(server.URL, func(name string) string { return env[name] }))
	table, _ := sampleTable()
	table.schema = bytes.Replace(table.schema, []byte(`"element":"int"`),
		[]byte(`"element":"decimal(9, 2)"`), 1)
	return func() error {
		table.Current().ID++
		_, err := client.Publish(t.Context(), table, "lake", "t")
		return err
	}
}

func TestCatalogSpellsAndNumbersSchemasItself(t *testing.T) {
	c := &oddCatalog{spelling: strings.NewReplacer(", ", ",", `"name"`, `"doc":null,"name"`)}
	publish := c.publisher(t)
	for range 3 {
		if err := publish(); err != nil {
			t.Fatal(err)
		}
		if len(c.schemas) != 1 || c.current != 40 || c.snapshot.SchemaID != 40 {
			t.Fatalf("%d schemas; the table names %d, and its snapshot %d", len(c.schemas), c.current,
				c.snapshot.SchemaID)
		}
	}
}

func TestCatalogThatChangesASchemaGetsNoSnapshot(t *testing.T) {
	for old, changed := range map[string]string{
		"decimal(18, 2)": "decimal(18, 3)", `"id":1,`: `"id":99,`, `"element":"long"`: `"element":"int"`,
	} {
		c := &oddCatalog{spelling: strings.NewReplacer(old, changed)}
		err := c.publisher(t)()
		if !strings.Contains(fmt.Sprint(err), "has changed the types") || c.snapshot.ID != 0 {
			t.Errorf("%s: %v", changed, err)
		}
	}
}

func TestRefusedTokenIsRenewedOnce(t *testing.T) {
	for _, status := range []int{http.StatusUnauthorized, statusTokenExpired} {
		c := &oddCatalog{spelling: strings.NewReplacer(), refusal: status}
		publish := c.publisher(t)
		for want := 1; want <= 2; want++ {
			if err := publish(); err != nil || c.issued != want {
				t.Fatalf("status %d: %v after %d tokens", status, err, c.issued)
			}
			c.revoked = c.issued
		}
		c.revoked = 100
		if err := publish(); !strings.Contains(fmt.Sprint(err), credentialVariable) || c.issued != 3 {
			t.Errorf("status %d for every token: %v after %d tokens", status, err, c.issued)
		}
	}
}

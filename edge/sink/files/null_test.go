package files_test

import (
	"errors"
	"io"
	"path/filepath"
	"testing"

	"weir/client/changes"
	"weir/edge/sink"
	"weir/edge/sink/files"
	"weir/edge/sink/format"
	"weir/edge/sink/sinktest"
	"weir/node/subscribe/feedtest"
	"weir/stream/value"
)

func TestEveryTargetStopsAtAJSONBNull(t *testing.T) {
	n := feedtest.New(t, "CREATE TABLE t (id bigint PRIMARY KEY, a jsonb)")
	null, _ := value.Settings{}.Parse("null", value.Of(value.JSONB))
	row := []value.Datum{value.NewInt8(1), null}
	feed := changes.Feed{
		Relation: "t", UpTo: n.Block(t, "", feedtest.Change{Table: "t", Weight: 1, Row: row}),
	}
	folder, err := sinktest.Open(t.Context(), files.Open, "files:"+t.TempDir()+"?format=ndjson", "")
	if err != nil {
		t.Fatal(err)
	}
	for name, to := range map[string]sink.Target{
		"a directory":     folder,
		"a file":          &files.File{Name: filepath.Join(t.TempDir(), "t"), Format: "ndjson"},
		"standard output": &files.File{Out: io.Discard, Format: "ndjson"},
		"lines":           &files.Lines{Out: io.Discard, Format: "ndjson"},
	} {
		err := sink.Run(t.Context(), sinktest.Client(t, n), feed, to, sink.Options{Retry: true})
		if !errors.Is(errors.Join(err, to.Close()), format.ErrJSONNull) {
			t.Errorf("%s: %v", name, err)
		}
	}
}

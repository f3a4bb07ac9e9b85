package light

import (
	"io"
	"strings"
	"testing"

	"filippo.io/age"

	"weir/app/auth"
	"weir/client"
	"weir/client/load"
	"weir/stream/value"
)

func TestSealedLoadThroughALightNodeThatOpensTheColumn(t *testing.T) {
	w := newWorld(t)
	w.run(t, "CREATE TABLE bills (id int PRIMARY KEY, old int, price bytea)",
		"ALTER TABLE bills DROP COLUMN old")
	//lint:ignore SA1019 the identities that Weir generates are X25519 keys
	reader, err := age.GenerateX25519Identity()
	if err != nil {
		t.Fatal(err)
	}
	n, as := w.light(t, w.root, w.url), value.Of(value.Int4)
	if err := n.Open([]Sealed{{"bills", "price", &as}}, []age.Identity{reader}); err != nil {
		t.Fatal(err)
	}
	job := load.Job{
		Client: w.clientThrough(t, n), Home: t.TempDir(), Out: io.Discard,
		In:   strings.NewReader("id,price\n1,12\n"),
		Seal: []load.Seal{{Column: "price", Type: as, To: []age.Recipient{reader.Recipient()}}},
		Writer: client.WriterConfig{
			Key: &client.Key{Private: w.gateway}, Role: "weir", Writer: auth.GatewayPrefix + "node0",
			Relation: "bills",
		},
	}
	if _, err := job.Run(t.Context(), load.Stdin); err != nil {
		t.Fatal(err)
	}
	if got, err := n.ask(t, "SELECT price FROM bills"); got != "12 ; " {
		t.Errorf("got %s, %v", got, err)
	}
}

package setup

import (
	"bytes"
	"path/filepath"
	"strings"
	"testing"

	"weir/consensus"
	"weir/node/home"
)

func TestUseSignerNeverLosesTheKey(t *testing.T) {
	dir, export := t.TempDir(), filepath.Join(t.TempDir(), "key.json")
	_, err := consensus.InitHome(
		consensus.InitOptions{Home: dir, ChainID: "c", AppState: []byte("{}")})
	mustSucceed(t, err)
	g, err := home.ReadGenesis(dir)
	mustSucceed(t, err)
	for want, o := range map[string]SignerOptions{
		"anyone could":   {Listen: "tcp://127.0.0.1:1", Export: export},
		"not an address": {Listen: "26659", Export: export},
		"--export-key":   {Listen: "unix://s"},
		"--org":          {Listen: "unix://s", Export: export},
		"exists":         {Listen: "unix://s", Export: dir, Org: "alpha"},
	} {
		if err := UseSigner(t.Context(), dir, o); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("got %v, want %s", err, want)
		}
	}
	o := SignerOptions{Listen: "unix://s", Export: export, Org: "alpha"}
	mustSucceed(t, UseSigner(t.Context(), dir, o))
	info, err := DescribeValidatorKey(dir)
	if err != nil || info.Protection != Remote || !info.CanProve || info.Signer != o.Listen {
		t.Errorf("%+v, %v", info, err)
	}
	key, err := LoadSignerKey(export)
	mustSucceed(t, err)
	public, _, err := Proof(t.Context(), dir, g.Domain, "alpha")
	if err != nil || !bytes.Equal(public, key.Public()) {
		t.Errorf("%x, %v", public, err)
	}
	if _, _, err := Proof(t.Context(), dir, g.Domain, "beta"); err == nil {
		t.Error("the proof is valid for another organisation")
	}
}

func FuzzParseSignerKey(f *testing.F) {
	f.Add([]byte(`{"priv_key": {"value": "` + strings.Repeat("A", 43) + `="}}`))
	f.Fuzz(func(_ *testing.T, text []byte) { parseSignerKey(text) })
}

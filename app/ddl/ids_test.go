package ddl

import (
	"math"
	"testing"

	"weir/app/auth"
	"weir/app/replicated"
	"weir/protocol"
	"weir/stream/catalog"
	"weir/stream/state"
)

// TestIDsRunOut checks that DDL is rejected before relation ids can wrap around.
func TestIDsRunOut(t *testing.T) {
	for next, want := range map[uint32]string{
		catalog.FirstUserID: "", math.MaxUint32 - spareIDs: "", math.MaxUint32 - spareIDs + 1: "54000",
	} {
		cat, err := catalog.LoadSchemas(nil, nil, nil, nil, next)
		if err != nil {
			t.Fatal(err)
		}
		got := ""
		if rej := idsLeft(cat); rej != nil {
			got = rej.SQLState
		}
		if got != want {
			t.Errorf("with %d as the next id: %q, want %q", next, got, want)
		}
	}
}

func TestIDsNeverReachThoseOfTemporaryTables(t *testing.T) {
	if rej := checkNewIDs(protocol.For(2), MaxIDs, catalog.Temporary+1); rej != nil {
		t.Errorf("version 2: %v", rej)
	}
	var today protocol.Rules
	if rej := checkNewIDs(today, MaxIDs-1, MaxIDs); rej != nil || catalog.IsTemporary(MaxIDs) {
		t.Errorf("at the limit: %v", rej)
	}
	if rej := checkNewIDs(today, MaxIDs, MaxIDs+1); rej == nil || rej.SQLState != "54000" {
		t.Errorf("above the limit: %v", rej)
	}
	if rej := checkNewIDs(today, MaxIDs+1, MaxIDs+1); rej != nil {
		t.Errorf("a statement that allocates none: %v", rej)
	}
}

func TestMemberCannotUseUpTheIDs(t *testing.T) {
	roles := replicated.NewOverlay(state.Version{})
	for _, org := range []string{"alpha", "beta"} {
		auth.SaveInfo(roles, auth.Info{Name: org, Membership: auth.Membership{Org: org}})
	}
	const end = MaxIDs/2 + MaxIDs/4
	if rej := takeIDs(roles, "alpha", catalog.FirstUserID, end); rej != nil {
		t.Errorf("at the limit: %v", rej)
	}
	if rej := takeIDs(roles, "alpha", end, end+1); rej == nil || rej.SQLState != "53400" {
		t.Errorf("above the limit: %v", rej)
	}
	if rej := takeIDs(roles, "beta", end, MaxIDs); rej != nil {
		t.Errorf("another organisation: %v", rej)
	}
}

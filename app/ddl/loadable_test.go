package ddl

import (
	"testing"

	"weir/protocol"
	"weir/stream/catalog"
)

func TestPlanThatDoesNotDecodeIsRejectedFromVersion3(t *testing.T) {
	view := &catalog.Relation{
		ID: catalog.FirstUserID, Name: "v", Kind: catalog.View, Plan: []byte("no plan"),
	}
	now, err := catalog.LoadSchemas(nil, []*catalog.Relation{view}, nil, nil, view.ID+1)
	if err != nil {
		t.Fatal(err)
	}
	for version, want := range map[uint32]bool{2: false, 3: true} {
		func() {
			defer func() {
				if p := recover(); (p != nil) != want {
					t.Errorf("version %d: the panic is %v", version, p)
				}
			}()
			assertLoadable(protocol.For(version), catalog.New(), now)
		}()
	}
}

package verdict

import (
	"testing"

	"weir/stream/catalog"
)

func TestOnlyTheKeysOfARoleMayBeAddedToAQuery(t *testing.T) {
	const asked = "SELECT * FROM a, b, c"
	blinded := []*catalog.Relation{
		{Name: "a", Columns: []catalog.Column{{Name: "k"}}, Key: []int{0}},
		{Name: "b", Columns: []catalog.Column{{Name: "k"}, {Name: "K"}}, Key: []int{1, 0}},
	}
	for added, want := range map[string]bool{
		`a AS (SELECT * FROM a WHERE k = 'it''s')`:                                    true,
		`a AS (SELECT * FROM a WHERE k = '1'), b AS (SELECT * FROM b WHERE "K" = '')`: true,
		`a AS (SELECT * FROM b WHERE k = '1')`:                                        false,
		`a AS (SELECT * FROM a WHERE k = '1'), b AS (SELECT 1000)`:                    false,
		`b AS (SELECT * FROM b WHERE k = '1')`:                                        false,
		`c AS (SELECT * FROM c WHERE k = '1')`:                                        false,
	} {
		v := Verdict{SQL: "WITH " + added + " " + asked, blinded: blinded}
		if v.SelectsOwnRows(asked, "") != want {
			t.Errorf("%s: want %v", added, want)
		}
	}
}

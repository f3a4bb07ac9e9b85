package catalog

import "testing"

func TestWidthLeavesRoomForSystemColumns(t *testing.T) {
	versioned := Relation{Kind: Table}
	versioned.SetPerTransaction()
	corrected := Relation{Kind: Stream, Options: Options{{OptionCorrections, "true"}}}
	marked := corrected
	marked.Watermarks = []Watermark{{}}
	for most, r := range map[int]Relation{250: versioned, 246: corrected, 245: marked} {
		for over := range 2 {
			r.Columns = make([]Column, most+over)
			if err := CheckWidth(&r); (err != nil) != (over > 0) {
				t.Errorf("%d columns: %v", most+over, err)
			}
		}
	}
}

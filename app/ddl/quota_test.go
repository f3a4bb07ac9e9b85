package ddl

import (
	"strings"
	"testing"

	"weir/app/auth"
)

func TestSoleOrganisationGetsEachLimitWhole(t *testing.T) {
	for _, q := range catalogQuotas(4096) {
		at, above := usage{"r": q.limit}, usage{"r": q.limit + 1}
		if rej := q.check(usage{}, at, auth.Shares{}); rej != nil {
			t.Errorf("%s at the limit: %v", q.what, rej)
		}
		if rej := q.check(at, above, auth.Shares{}); rej == nil || rej.SQLState != "53400" ||
			!strings.Contains(rej.Error(), q.what) {
			t.Errorf("%s above the limit: %v", q.what, rej)
		}
		if rej := q.check(usage{"r": q.limit + 2}, above, auth.Shares{}); rej != nil {
			t.Errorf("dropping %s above the limit: %v", q.what, rej)
		}
	}
}

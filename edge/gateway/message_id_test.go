package gateway

import (
	"testing"

	"weir/edge/frame"
	"weir/edge/settings"
)

func TestRecordsWithoutAnIDAreNotDuplicates(t *testing.T) {
	for text, bodies := range map[string][]string{ // only the first body has an ID
		"json null=NA":             {`{"id":"null"}`, `{"id": null}`, `{"id":""}`, `{"id":"NA"}`, `{}`},
		"csv columns=id,v null=NA": {"null,1", ",1", `"",1`, "NA,1"},
	} {
		rule, err := frame.Parse(text)
		if err != nil {
			t.Fatal(err)
		}
		extract, err := idExtractor(&settings.Source{ID: "id"}, rule)
		if err != nil {
			t.Fatal(err)
		}
		for i, body := range bodies {
			if id := extract([]byte(body)); (id != nil) != (i == 0) {
				t.Errorf("%s has the ID %q", body, id)
			}
		}
	}
}

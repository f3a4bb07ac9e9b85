package load

import (
	"strings"
	"testing"

	"weir/client/detect"
)

func TestObjectOfColumnsHasALimit(t *testing.T) {
	const text = `{"a":{"0":1}}`
	in, size := strings.NewReader(text), int64(len(text))
	if got, err := onlyObject(in, &detect.Text{}, size); got != text || err != nil {
		t.Errorf("at the limit: %q, %v", got, err)
	}
	_, err := onlyObject(in, &detect.Text{}, size-1)
	if err == nil || !strings.Contains(err.Error(), "12 bytes") {
		t.Errorf("above the limit: %v", err)
	}
}

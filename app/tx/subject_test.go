package tx

import (
	"testing"

	"google.golang.org/protobuf/proto"

	weirv1 "weir/proto/weir/v1"
	"weir/protocol"
)

func TestSubjectIsUnknownBeforeVersion4(t *testing.T) {
	h := &weirv1.Header{Subject: "acme/ann"}
	b, err := proto.Marshal(h)
	if err != nil {
		t.Fatal(err)
	}
	fields := h.ProtoReflect().Descriptor()
	if rej := checkCanonical(fields, b, protocol.For(3)); rej == nil || rej.Code != CodeUnknownField {
		t.Errorf("version 3: %v", rej)
	}
	if rej := checkCanonical(fields, b, protocol.For(4)); rej != nil {
		t.Errorf("version 4: %v", rej)
	}
}

func TestCustomerCannotStageRows(t *testing.T) {
	h := &weirv1.Header{Subject: "acme/ann", Operations: []*weirv1.Operation{
		{Kind: &weirv1.Operation_Stage{Stage: &weirv1.Stage{}}},
	}}
	if rej := checkSubject(h); rej == nil || rej.Code != CodeMalformed {
		t.Error(rej)
	}
}

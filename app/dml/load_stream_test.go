package dml

import "testing"

func TestLimitsOfAPartForAStream(t *testing.T) {
	const rows, payload, weight = MaxStreamPartRows, MaxStreamPartPayload, MaxStreamPartWeight
	if rej := checkStreamPart(rows, payload, weight); rej != nil {
		t.Errorf("at the limits: %v", rej)
	}
	if checkStreamPart(rows+1, payload, weight) == nil ||
		checkStreamPart(rows, payload+1, weight) == nil ||
		checkStreamPart(rows, payload, weight+1) == nil {
		t.Error("a part above a limit is accepted")
	}
}

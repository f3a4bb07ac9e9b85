package rocketmq

import (
	"encoding/binary"
	"fmt"
	"strings"
	"testing"
)

// A broker that deletes a commit log file during a pull omits its messages, and reports success.
func TestSkippedOffsetsAreAGap(t *testing.T) {
	var response []byte
	for _, offset := range []uint64{5, 8, 9} {
		m := sample(magic1, 0, fmt.Sprint(offset))
		binary.BigEndian.PutUint64(m[20:], offset)
		response = append(response, m...)
	}
	for acceptGap, want := range map[bool]string{
		true: "5 [2 gone] 8 9 ", false: "5 RocketMQ deleted offsets 6 to 7",
	} {
		results := make(chan pullResult, prefetchResponses)
		q := &queue{topic: &topic{acceptGap: acceptGap, log: t.Logf}}
		p := &puller{queue: q, next: 5, to: results}
		err := p.deliver(t.Context(), response)
		close(results)
		got := ""
		for a := range results {
			for _, r := range a.records {
				if r.Gap != nil {
					got += fmt.Sprintf("[%d gone]", r.Gap.Missing)
				}
				got += string(r.Body) + " "
			}
		}
		if got += fmt.Sprint(err); !strings.HasPrefix(got, want) {
			t.Errorf("with accept-gap %v: %s, want %s", acceptGap, got, want)
		}
	}
}

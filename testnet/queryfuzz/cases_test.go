package queryfuzz

import (
	"context"
	"strings"
	"testing"
)

// Each of these requests would take gigabytes. It must end with the given SQLSTATE, and the node
// must stay within its cap.
func checkKnownCases(t *testing.T, s *search) {
	session := func(statements ...string) Request { return Request{Session, statements} }
	for _, c := range []struct {
		name, state string
		request     Request
	}{
		{"running string_agg", "54000", session("SELECT max(length(s)) FROM (SELECT " +
			"string_agg(md5(g::text), ',') OVER (ORDER BY g) AS s FROM generate_series(1, 30000) g) x")},
		{"large result as JSON", "54000", Request{JSON, []string{"SELECT repeat(s, 15) FROM wide"}}},
		{"proof of overlapping ranges", "54000", Request{Proof, []string{
			list(100, "SELECT s FROM wide WHERE k > # AND k < 1000 + #", " UNION ALL "),
		}}},
		{"prepared statements with large plans", "53400", session(strings.Split(list(900,
			"PREPARE p# AS SELECT "+strings.Repeat("large(k), ", 40)+"k FROM narrow", ";"), ";")...)},
		{"changefeed of large values", "54000", session(
			"SUBSCRIBE (SELECT " + list(20, "repeat(s, 30000 + #) AS c#", ", ") + " FROM narrow)")},
	} {
		ctx, cancel := context.WithTimeout(t.Context(), recovery)
		err := s.send(ctx, c.request)
		if cancel(); sqlState(err) != c.state {
			t.Errorf("%s: %v, want %s", c.name, err, c.state)
		}
		if peak := s.peakMiB(); peak > capMiB || peak == 0 {
			t.Fatalf("%s: the node has ended (0) or exceeded %d MiB: %d", c.name, capMiB, peak)
		}
	}
}

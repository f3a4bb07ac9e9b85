package texttype

import (
	"strconv"
	"strings"
	"testing"
)

func number(text string) (float64, string, bool) {
	f, err := strconv.ParseFloat(text, 64)
	return f, strconv.FormatFloat(f, 'f', -1, 64), err == nil
}

// TestRead compares the normalised texts with the output of PostgreSQL 15. An empty string marks an
// input that PostgreSQL rejects.
func TestRead(t *testing.T) {
	for _, line := range strings.Split(strings.TrimSpace(`
inet | 10.0.0.1/32 | 10.0.0.1
inet | 10.1.2.3/24 | 10.1.2.3/24
inet | 10.0.0/24 | 10.0.0.0/24
inet | 10.0.0 |
inet | 10.0.0.256 |
inet | 10.0.0.1/33 |
inet | 2001:DB8:0:0::1/64 | 2001:db8::1/64
inet | ::ffff:1.2.3.4 | ::ffff:1.2.3.4
inet | ::1 | ::1
inet | :: | ::
inet | 1:0:0:2:0:0:0:3 | 1:0:0:2::3
inet | 1:2:3:4:5:6:7:8:9 |
inet | ::1%eth0 |
cidr | 10 | 10.0.0.0/8
cidr | 128.1 | 128.1.0.0/16
cidr | 192.168.1 | 192.168.1.0/24
cidr | 10.0.0.1 | 10.0.0.1/32
cidr | 10.0.0.1/24 |
cidr | 2001:db8::/32 | 2001:db8::/32
macaddr | 08-00-2B-01-02-03 | 08:00:2b:01:02:03
macaddr | 08002b:010203 | 08:00:2b:01:02:03
macaddr | 0800.2b01.0203 | 08:00:2b:01:02:03
macaddr | 8:0:2b:1:2:3 | 08:00:2b:01:02:03
macaddr | 08:00:2b:01:02 |
point | 1 , 2.50 | (1,2.5)
point | (1,2 |
box | (1,2),(0,4) | (1,4),(0,2)
lseg | ((1,2),(3,4)) | [(1,2),(3,4)]
path | [(1,2),(3,4)] | [(1,2),(3,4)]
path | (1,2),(3,4) | ((1,2),(3,4))
polygon | 1,2,3,4 | ((1,2),(3,4))
polygon | (1,1) | ((1,1))
line | {1,2,3} | {1,2,3}
line | {0,0,3} |
circle | ((1,2),3) | <(1,2),3>
circle | 1,2,3 | <(1,2),3>
circle | <(1,2),-3> |
bit varying | x1F | 00011111
bit varying | 012 |
`), "\n") {
		parts := strings.SplitN(line+" ", " | ", 3)
		if len(parts) == 2 {
			parts = append(strings.SplitN(strings.TrimSuffix(line, " |"), " | ", 2), "")
		}
		typ, ok := Named(parts[0])
		if !ok {
			t.Fatalf("no type %q", parts[0])
		}
		want := strings.TrimSpace(parts[2])
		got, ok := typ.Read(parts[1], number)
		if ok != (want != "") || ok && got != want {
			t.Errorf("%s %q: %q, %v, want %q", typ, parts[1], got, ok, want)
		}
		if again, ok := typ.Read(got, number); want != "" && (!ok || again != got) {
			t.Errorf("%s %q is read as %q", typ, got, again)
		}
	}
}

// FuzzRead checks that normalisation is idempotent.
func FuzzRead(f *testing.F) {
	f.Add(uint8(Inet), "::ffff:1.2.3.4/7")
	f.Add(uint8(Path), "[(1,2),(3,4)]")
	f.Fuzz(func(t *testing.T, of uint8, text string) {
		typ := Type(of)
		if !typ.Valid() || len(text) > 200 {
			return
		}
		got, ok := typ.Read(text, number)
		if !ok {
			return
		}
		if again, ok := typ.Read(got, number); !ok || again != got {
			t.Fatalf("%s: %q gives %q, which gives %q, %v", typ, text, got, again, ok)
		}
	})
}

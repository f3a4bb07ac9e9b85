package frame

import (
	"bytes"
	"fmt"
	"strings"
	"testing"
	"time"
)

// frames feeds data to a Splitter in chunks of at most size bytes and then ends the stream. A | in
// data represents a silence.
func frames(t testing.TB, rule, data string, size int) string {
	r, err := Parse(rule)
	if err != nil {
		t.Fatal(err)
	}
	var b strings.Builder
	c := r.NewSplitter(time.Millisecond, func(f Frame) {
		if len(f.Body) > 100 {
			f.Body = fmt.Appendf(nil, "%d bytes", len(f.Body))
		}
		fmt.Fprintf(&b, "%s", f.Body)
		if f.Incomplete != "" {
			b.WriteString("!")
		}
		b.WriteString(";")
	})
	for i, run := range strings.Split(data, "|") {
		if i > 0 {
			c.Idle()
		}
		for ; len(run) > size; run = run[size:] {
			c.Add([]byte(run[:size]))
		}
		c.Add([]byte(run))
	}
	c.End(false)
	return b.String()
}

func TestFrames(t *testing.T) {
	long := strings.Repeat("x", MaxFrame)
	for _, c := range []struct{ rule, in, want string }{
		{"line", "a\nb\r\nc\rd\n\r\n\r\ne", "a;b;c;d;e;"},
		{"line", "a|b\n", "ab;"},
		{"", long + "\n" + long + "x\nb", "65536 bytes;65536 bytes!;x!;b;"},
		{`delim=\x03`, "a\nb\x03c\x03\x03", "a\nb;c;"},
		{`delim=##`, "a#b##" + long + "##" + long + "y##z", "a#b;65536 bytes;65536 bytes!;y!;z;"},
		{"fixed=3", "abcdefg", "abc;def;g!;"},
		{"fixed=3", "abcd|efg|", "abc;d!;efg;"},
		{"length at=1 size=1 add=2", "a\x01xb\x02yyc\x00", "a\x01x;b\x02yy;c\x00;"},
		{"length at=1 size=1 add=0", "a\x01xb\x02yy|c\x02", "a\x01xb\x02yy!;c\x02;"},
		{
			"length size=4 order=little add=4", "\x01\x00\x00\x00a\xff\xff\xff\xffbcd|\x01\x00\x00\x00b",
			"\x01\x00\x00\x00a;\xff\xff\xff\xffbcd!;\x01\x00\x00\x00b;",
		},
		{"idle=3.5c", "abc|d|" + long + "|" + long + "x|e", "abc;d;65536 bytes;65536 bytes!;x!;e;"},
	} {
		for _, size := range []int{1, 2, 3, 100, 1 << 20} {
			if got := frames(t, c.rule, c.in, size); got != c.want {
				t.Errorf("%s, pieces of %d:\n got %q\nwant %q", c.rule, size, got, c.want)
			}
		}
	}
}

func TestBrokenStream(t *testing.T) {
	var got []Frame
	c := Rule{}.NewSplitter(0, func(f Frame) { got = append(got, f) })
	c.Add([]byte("12.5 k"))
	c.End(true)
	if len(got) != 1 || got[0].Incomplete == "" || got[0].Record(time.Now()).Gap == nil {
		t.Errorf("half a line of a broken connection became %v", got)
	}
}

func TestIdleTimeout(t *testing.T) {
	for _, c := range []struct {
		rule       string
		char, want time.Duration
	}{
		{"line", time.Millisecond, 0},
		{"idle=3.5c", time.Millisecond, 20 * time.Millisecond},
		{"idle=3.5c", 33 * time.Millisecond, 115500 * time.Microsecond},
		{"idle=5ms", time.Millisecond, 5 * time.Millisecond},
		{"fixed=2", time.Millisecond, 20 * time.Millisecond},
		{"fixed=2", 0, time.Second},
	} {
		r, err := Parse(c.rule)
		if got := r.NewSplitter(c.char, nil).IdleTimeout(); err != nil || got != c.want {
			t.Errorf("%s, characters of %v: quiet is %v, want %v: %v", c.rule, c.char, got, c.want, err)
		}
	}
}

func TestRules(t *testing.T) {
	for in, want := range map[string]string{
		"fixed=65536":       "",
		"fixed=65537":       "fixed must be a number from 1 to 65536",
		"fixed":             "fixed needs a value",
		"line fixed=1":      "exclude each other",
		"json csv":          "exclude each other",
		"length size=3":     "size must be 1, 2 or 4",
		"line at=2":         "belong to length",
		"text separator=;":  "belong to csv",
		"idle=0c":           "idle must be",
		"line idle=5ms":     "idle can be used alone",
		"fixed=4 idle=5ms":  "",
		"lines":             `"lines" is unknown`,
		`delim=\q`:          "unknown escape",
		"csv separator=tab": "",
		"json order=up":     "belong to length",
		"none json null=NA": "",
	} {
		_, err := Parse(in)
		if (err == nil) != (want == "") || err != nil && !strings.Contains(err.Error(), want) {
			t.Errorf("%q: got %v, want %q", in, err, want)
		}
	}
}

// FuzzSplitter checks that frames do not depend on how the input is chunked, and that no byte is
// lost.
func FuzzSplitter(f *testing.F) {
	for i, in := range []string{"a\r\nb\n", "ab##c#d###", "abcdefgh", "\x00\x01a\x00\xff", "x|y"} {
		f.Add(uint8(i), []byte(in), uint8(2))
	}
	rules := []string{"line", "delim=##", "fixed=3", "length add=2", "idle=3.5c"}
	f.Fuzz(func(t *testing.T, rule uint8, data []byte, size uint8) {
		r, err := Parse(rules[int(rule)%len(rules)])
		if err != nil {
			t.Fatal(err)
		}
		run := func(size int) (all []byte, bodies int) {
			c := r.NewSplitter(time.Millisecond, func(f Frame) {
				all = append(append(append(all, f.Body...), 0xff), f.Incomplete...)
				bodies += len(f.Body)
			})
			for n, part := range bytes.Split(data, []byte("|")) {
				if n > 0 {
					c.Idle()
				}
				for ; len(part) > size; part = part[size:] {
					c.Add(part[:size])
				}
				c.Add(part)
			}
			c.End(false)
			return all, bodies
		}
		whole, bodies := run(1 << 30)
		if parts, _ := run(int(size) + 1); !bytes.Equal(whole, parts) {
			t.Errorf("%s: %q in pieces of %d: %q, else %q", r, data, int(size)+1, parts, whole)
		}
		ends := 0
		switch r.Framing {
		case Line:
			ends = bytes.Count(data, []byte("\n")) + bytes.Count(data, []byte("\r"))
		case Delim:
			ends = 2 * bytes.Count(bytes.ReplaceAll(data, []byte("|"), nil), []byte("##"))
		}
		if want := len(data) - bytes.Count(data, []byte("|")) - ends; bodies != want {
			t.Errorf("%s: %d of %d bytes of %q were given", r, bodies, want, data)
		}
	})
}

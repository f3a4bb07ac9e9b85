package decode

import (
	"crypto/ecdsa"
	"crypto/elliptic"
	"crypto/rand"
	"errors"
	"math/big"
	"os"
	"strings"
	"testing"
)

// forEachMeterRecord calls do with each sample record from a real meter, and the meter's key.
func forEachMeterRecord(t testing.TB, do func(key *Key, text string)) {
	t.Helper()
	var data []byte
	for _, name := range []string{"../../testnet/demo/meters.txt", "testdata/more.txt"} {
		more, err := os.ReadFile(name)
		if err != nil {
			t.Fatal(err)
		}
		data = append(data, more...)
	}
	var err error
	var key *Key
	for line := range strings.Lines(string(data)) {
		line = strings.TrimSuffix(line, "\n")
		if text, ok := strings.CutPrefix(line, "key "); ok {
			if key, err = ParseKey(text); err != nil {
				t.Fatal(err)
			}
		} else if strings.HasPrefix(line, "OCMF") {
			do(key, line)
		}
	}
}

// Records from real meters verify, and fail to verify once a digit is changed.
func TestRecordsOfRealMeters(t *testing.T) {
	n := 0
	forEachMeterRecord(t, func(key *Key, text string) {
		n++
		r, err := ParseOCMF(text)
		if err != nil {
			t.Fatalf("%.80s: %v", text, err)
		}
		if err := r.Verify(key); err != nil {
			t.Errorf("%.80s: %v", text, err)
		}
		if at, err := r.Payload.Readings[0].At(); err != nil || at.Year() < 2019 {
			t.Errorf("%.80s: read at %v: %v", text, at, err)
		}
		altered, err := ParseOCMF(strings.Replace(text, `"RV":`, `"RV":1`, 1))
		if err != nil {
			t.Fatal(err)
		}
		if err := altered.Verify(key); !errors.Is(err, errSignature) {
			t.Errorf("%.80s with another value: %v", text, err)
		}
	})
	if n != 9 {
		t.Errorf("%d records, want 9", n)
	}
}

func TestReadingsInherit(t *testing.T) {
	r, err := ParseOCMF(`OCMF|{"RD":[{"TM":"2021-10-06T13:13:56,000+0200 R","TX":"B","RV":5.70,` +
		`"RU":"kWh","ST":"G"},{"TX":"L","RV":6},{"TX":"E"}]}|{}`)
	if err != nil {
		t.Fatal(err)
	}
	rd := r.Payload.Readings
	if rd[0].Value != "5.70" || !rd[0].Begins() || !rd[1].Ends() || rd[1].Unit != "kWh" ||
		rd[2].Unit != "kWh" || rd[2].Time != rd[0].Time {
		t.Errorf("got %+v", rd)
	}
}

// TestMeterNamedTwice checks the rejection of a record that SQL would attribute to meter A and
// encoding/json to meter B.
func TestMeterNamedTwice(t *testing.T) {
	for _, name := range []string{"ms", "M\u017f", "gS"} {
		if r, err := ParseOCMF(`OCMF|{"MS":"A","` + name + `":"B"}|{}`); err == nil {
			t.Errorf("%s: a record of meter %s was taken", name, r.Payload.Meter())
		}
	}
}

func TestLongestRecord(t *testing.T) {
	const ends = `OCMF|{"ID":""}|{}`
	longest := strings.Replace(ends, `""`, `"`+strings.Repeat("x", maxRecord-len(ends))+`"`, 1)
	if _, err := ParseOCMF(longest); err != nil {
		t.Errorf("a record of %d bytes: %v", len(longest), err)
	}
	if _, err := ParseOCMF(longest + " "); err == nil {
		t.Errorf("a record of %d bytes was taken", len(longest)+1)
	}
}

func TestSign(t *testing.T) {
	private, err := ecdsa.GenerateKey(elliptic.P256(), rand.Reader)
	if err != nil {
		t.Fatal(err)
	}
	text, err := Sign(`{"PG":"T1"}`, private)
	if err != nil {
		t.Fatal(err)
	}
	r, err := ParseOCMF(text)
	if err != nil {
		t.Fatal(err)
	}
	if err := r.Verify(&Key{standard: &private.PublicKey}); err != nil {
		t.Error(err)
	}
}

// TestCurves checks that each generator is on its curve and has the stated order.
func TestCurves(t *testing.T) {
	for _, c := range curves {
		g, sum := point{c.gx, c.gy}, point{}
		for i := c.n.BitLen() - 1; i >= 0; i-- {
			if sum = c.add(sum, sum); c.n.Bit(i) == 1 {
				sum = c.add(sum, g)
			}
		}
		if !c.contains(g) || sum.x != nil || c.contains(point{c.gx, big.NewInt(1)}) {
			t.Errorf("%s is not what it should be", c.name)
		}
	}
}

// TestOwnCurveIsECDSA compares this package's curve arithmetic with the standard library's.
func TestOwnCurveIsECDSA(t *testing.T) {
	p := elliptic.P256().Params()
	c := &curve{"P-256", p.P, new(big.Int).Sub(p.P, big.NewInt(3)), p.B, p.N, p.Gx, p.Gy}
	forEachMeterRecord(t, func(key *Key, text string) {
		if key.standard == nil || key.standard.Curve != elliptic.P256() {
			return
		}
		r, err := ParseOCMF(text)
		if err != nil {
			t.Fatal(err)
		}
		raw, err := key.standard.Bytes()
		if err != nil {
			t.Fatal(err)
		}
		own := &Key{curve: c, point: point{
			new(big.Int).SetBytes(raw[1:33]), new(big.Int).SetBytes(raw[33:]),
		}}
		if err := r.Verify(own); err != nil {
			t.Errorf("%.80s: %v", text, err)
		}
	})
}

// FuzzVerify checks that no record or key causes a panic.
func FuzzVerify(f *testing.F) {
	f.Add("3049301306072a8648ce3d020106082a8648ce3d03010103320004", "OCMF|{}|{}")
	f.Add("3006", `OCMF|{"RD":[{}]}|{"SD":"3000","SA":"SHA512"}`)
	var keys []*Key
	forEachMeterRecord(f, func(key *Key, text string) {
		keys = append(keys, key)
		f.Add("", text)
	})
	f.Fuzz(func(t *testing.T, key, text string) {
		k, err := ParseKey(key)
		r, wrong := ParseOCMF(text)
		if wrong != nil {
			return
		}
		if r.Text != text {
			t.Error("the text has changed")
		}
		for i := range r.Payload.Readings {
			_, _ = r.Payload.Readings[i].At()
		}
		if err == nil {
			_ = r.Verify(k)
		}
		_ = r.Verify(keys[len(text)%len(keys)])
	})
}

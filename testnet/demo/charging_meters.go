package demo

import (
	"crypto/ecdsa"
	"crypto/elliptic"
	"crypto/rand"
	"crypto/x509"
	_ "embed"
	"fmt"
	"strings"
	"time"

	"weir/edge/decode"
)

// realMeters contains records of real meters, with their public keys.
//
//go:embed meters.txt
var realMeters string

const (
	ownMeters   = 3
	ownSessions = 60 // per meter, over two months
)

// meters holds the meters of the operator's charging points: real ones, whose records are public,
// and simulated ones.
type meters struct {
	keys    [][2]string // serial number and public key
	records []string
	real    int // number of records from real meters
}

func newMeters() (*meters, error) {
	m := &meters{}
	key := ""
	for line := range strings.Lines(realMeters) {
		line = strings.TrimSpace(line)
		if text, ok := strings.CutPrefix(line, "key "); ok {
			key = text
		}
		if !strings.HasPrefix(line, "OCMF") {
			continue
		}
		r, err := decode.ParseOCMF(line)
		if err != nil {
			return nil, err
		}
		serial := r.Payload.Meter()
		if len(m.keys) == 0 || m.keys[len(m.keys)-1][0] != serial {
			m.keys = append(m.keys, [2]string{serial, key})
		}
		m.records = append(m.records, line)
	}
	m.real = len(m.records)
	for n := range ownMeters {
		if err := m.run(n); err != nil {
			return nil, err
		}
	}
	return m, nil
}

// run simulates a meter, which signs a record for each session.
func (m *meters) run(n int) error {
	key, err := ecdsa.GenerateKey(elliptic.P256(), rand.Reader)
	if err != nil {
		return fmt.Errorf("make the key of a meter: %w", err)
	}
	der, err := x509.MarshalPKIXPublicKey(&key.PublicKey)
	if err != nil {
		return fmt.Errorf("encode the key of a meter: %w", err)
	}
	serial := fmt.Sprintf("DEMO%d", n+1)
	m.keys = append(m.keys, [2]string{serial, fmt.Sprintf("%x", der)})
	watts := 1000 * (1 + n)
	at := time.Date(2022, 10, 1, 7, 0, 0, 0, time.UTC)
	for i := range ownSessions {
		used := 4000 + 317*((7*i+5*n)%41)
		begin, end := at, at.Add(time.Duration(used)*time.Second/2)
		record, err := decode.Sign(payload(serial, i+1, (i+n)%4+1, begin, end, watts, watts+used), key)
		if err != nil {
			return err
		}
		m.records = append(m.records, record)
		watts, at = watts+used, at.AddDate(0, 0, 1)
	}
	return nil
}

// payload returns the OCMF payload that a meter signs for a session. Card 4 does not belong to a
// customer of the provider. The second reading inherits omitted fields from the first.
func payload(serial string, page, card int, begin, end time.Time, from, to int) string {
	const form = "2006-01-02T15:04:05,000-0700 S"
	return fmt.Sprintf(`{"FV":"1.0","GI":"weir demo","GS":"%s","PG":"T%d","MS":"%s","IS":true,`+
		`"IT":"ISO14443","ID":"CARD%d","RD":[{"TM":"%s","TX":"B","RV":%d,"RI":"1-b:1.8.0",`+
		`"RU":"Wh","EF":"","ST":"G"},{"TM":"%s","TX":"E","RV":%d}]}`, serial, page, serial, card,
		begin.Format(form), from, end.Format(form), to)
}

// insert returns the statement that publishes the meters' keys.
func (m *meters) insert() string {
	rows := make([]string, len(m.keys))
	for i, k := range m.keys {
		rows[i] = fmt.Sprintf("('%s', '%s')", k[0], k[1])
	}
	return "INSERT INTO meters VALUES\n" + strings.Join(rows, ",\n")
}

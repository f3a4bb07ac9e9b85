package decode

import (
	"encoding/json"
	"fmt"
	"slices"
	"strings"
	"time"
)

// maxRecord is the longest record in bytes. Those of meters have about 1,000.
const maxRecord = 64 << 10

// Record is a signed record. Fields that it lacks are empty.
type Record struct {
	Text    string // as it came
	signed  string // of it what the signature covers
	Payload Payload
	Sig     Signature
}

// Payload is what a meter says, as far as it is asked for. Its fields are named as in the format.
type Payload struct {
	Gateway       string    `json:"GI"`
	GatewaySerial string    `json:"GS"`
	Page          string    `json:"PG"` // T12: the twelfth record of a transaction
	MeterSerial   string    `json:"MS"`
	ID            string    `json:"ID"`
	Point         string    `json:"CI"`
	Tariff        string    `json:"TT"`
	Readings      []Reading `json:"RD"`
}

// Reading is one of a register. What a record leaves out is that of the reading before.
type Reading struct {
	Time   string      `json:"TM"` // 2018-07-24T13:22:04,000+0200 S
	Reason string      `json:"TX"` // B for the beginning of a transaction, E, L, R, A, P for its end
	Value  json.Number `json:"RV"`
	Unit   string      `json:"RU"`
}

// Signature is how a record is signed.
type Signature struct {
	Algorithm string `json:"SA"`
	Encoding  string `json:"SE"`
	Type      string `json:"SM"`
	Data      string `json:"SD"`
}

// ParseOCMF reads a record.
func ParseOCMF(text string) (*Record, error) {
	if len(text) > maxRecord {
		return nil, fmt.Errorf("the record has more than %d bytes", maxRecord)
	}
	parts := strings.Split(strings.TrimSpace(text), "|")
	if len(parts) != 3 || parts[0] != "OCMF" {
		return nil, fmt.Errorf("no record of the form OCMF|{...}|{...}: %.40q", text)
	}
	r := &Record{Text: text, signed: parts[1]}
	if err := json.Unmarshal([]byte(parts[1]), &r.Payload); err != nil {
		return nil, fmt.Errorf("the payload: %w", err)
	}
	if err := oneMeter(parts[1]); err != nil {
		return nil, err
	}
	if err := json.Unmarshal([]byte(parts[2]), &r.Sig); err != nil {
		return nil, fmt.Errorf("the signature: %w", err)
	}
	readings := r.Payload.Readings
	for i := 1; i < len(readings); i++ {
		readings[i].inherit(&readings[i-1])
	}
	return r, nil
}

// oneMeter refuses a payload that names its meter in other letters too. They are the same to
// encoding/json but not to SQL: one meter could sign what another has to answer for.
func oneMeter(payload string) error {
	var members map[string]json.RawMessage
	if err := json.Unmarshal([]byte(payload), &members); err != nil {
		return fmt.Errorf("the payload: %w", err)
	}
	for name := range members {
		for _, exact := range []string{"MS", "GS"} {
			if name != exact && strings.EqualFold(name, exact) {
				return fmt.Errorf("the payload names a meter by %q, not %s", name, exact)
			}
		}
	}
	return nil
}

func (r *Reading) inherit(before *Reading) {
	for _, f := range []struct{ now, then *string }{
		{&r.Time, &before.Time},
		{&r.Reason, &before.Reason},
		{&r.Unit, &before.Unit},
	} {
		if *f.now == "" {
			*f.now = *f.then
		}
	}
}

// At is when a reading was taken.
func (r *Reading) At() (time.Time, error) {
	text, _, _ := strings.Cut(r.Time, " ") // behind it how well the clock is set
	return time.Parse("2006-01-02T15:04:05,000-0700", text)
}

// Begins reports whether a transaction begins with a reading, Ends whether it ends.
func (r *Reading) Begins() bool { return r.Reason == "B" }

// Ends is explained at Begins.
func (r *Reading) Ends() bool {
	return slices.Contains([]string{"E", "L", "R", "A", "P"}, r.Reason)
}

// Meter is the serial number by which the public key is known.
func (p *Payload) Meter() string {
	if p.MeterSerial != "" {
		return p.MeterSerial
	}
	return p.GatewaySerial
}

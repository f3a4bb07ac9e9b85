package decode

import (
	"cmp"
	"encoding/json"
	"fmt"
	"slices"
	"strings"
	"time"
)

// maxRecord is the maximum size of an OCMF record in bytes. Real records are about 1,000 bytes
// long.
const maxRecord = 64 << 10

// Record is a parsed OCMF record. Absent fields are empty.
type Record struct {
	Text    string // the record as received
	signed  string // the part of Text that the signature covers
	Payload Payload
	Sig     Signature
}

// Payload holds the fields of the signed payload that the decoder uses. The JSON names are defined
// by OCMF.
type Payload struct {
	Gateway       string    `json:"GI"`
	GatewaySerial string    `json:"GS"`
	Page          string    `json:"PG"` // pagination; T12 is the twelfth transaction record
	MeterSerial   string    `json:"MS"`
	ID            string    `json:"ID"`
	Point         string    `json:"CI"`
	Tariff        string    `json:"TT"`
	Readings      []Reading `json:"RD"`
}

// Reading is one reading of a meter register. An omitted time, reason or unit is inherited from the
// previous reading.
type Reading struct {
	Time   string      `json:"TM"` // 2018-07-24T13:22:04,000+0200 S
	Reason string      `json:"TX"` // B begins a transaction; E, L, R, A and P end it
	Value  json.Number `json:"RV"`
	Unit   string      `json:"RU"`
}

// Signature is the signature section of an OCMF record.
type Signature struct {
	Algorithm string `json:"SA"`
	Encoding  string `json:"SE"`
	Type      string `json:"SM"`
	Data      string `json:"SD"`
}

// ParseOCMF parses an OCMF record without verifying its signature.
func ParseOCMF(text string) (*Record, error) {
	if len(text) > maxRecord {
		return nil, fmt.Errorf("the record has more than %d bytes", maxRecord)
	}
	parts := strings.Split(strings.TrimSpace(text), "|")
	if len(parts) != 3 || parts[0] != "OCMF" {
		return nil, fmt.Errorf("not a record of the form OCMF|{...}|{...}: %.40q", text)
	}
	r := &Record{Text: text, signed: parts[1]}
	if err := json.Unmarshal([]byte(parts[1]), &r.Payload); err != nil {
		return nil, fmt.Errorf("the payload: %w", err)
	}
	if err := checkMeterKeys(parts[1]); err != nil {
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

// checkMeterKeys rejects a payload that spells the member MS or GS in a different case.
// encoding/json matches names case-insensitively and SQL does not, so one meter could otherwise
// sign a record that is attributed to another.
func checkMeterKeys(payload string) error {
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
	r.Time = cmp.Or(r.Time, before.Time)
	r.Reason = cmp.Or(r.Reason, before.Reason)
	r.Unit = cmp.Or(r.Unit, before.Unit)
}

// At returns the time at which the reading was taken.
func (r *Reading) At() (time.Time, error) {
	text, _, _ := strings.Cut(r.Time, " ") // drop the clock's synchronisation status
	return time.Parse("2006-01-02T15:04:05,000-0700", text)
}

// Begins reports whether the reading is the first of a charging transaction.
func (r *Reading) Begins() bool { return r.Reason == "B" }

// Ends reports whether the reading is the last of a charging transaction.
func (r *Reading) Ends() bool {
	return slices.Contains([]string{"E", "L", "R", "A", "P"}, r.Reason)
}

// Meter returns the serial number that identifies the record's public key.
func (p *Payload) Meter() string { return cmp.Or(p.MeterSerial, p.GatewaySerial) }

package decode

import (
	"bufio"
	"bytes"
	"errors"
	"fmt"
	"maps"
	"os"
	"slices"
	"strings"
	"time"

	"weir/edge/record"
	"weir/stream/value"
)

// ocmfColumns maps the name of each column that an OCMF record can fill to a function that extracts
// its value. The column "record" receives the signed text itself.
var ocmfColumns = map[string]func(r *Record) (string, error){
	"record":    func(r *Record) (string, error) { return r.Text, nil },
	"meter":     func(r *Record) (string, error) { return r.Payload.Meter(), nil },
	"page":      func(r *Record) (string, error) { return r.Payload.Page, nil },
	"gateway":   func(r *Record) (string, error) { return r.Payload.Gateway, nil },
	"point":     func(r *Record) (string, error) { return r.Payload.Point, nil },
	"card":      func(r *Record) (string, error) { return r.Payload.ID, nil },
	"tariff":    func(r *Record) (string, error) { return r.Payload.Tariff, nil },
	"began":     func(r *Record) (string, error) { return readingTime(r, (*Reading).Begins) },
	"ended":     func(r *Record) (string, error) { return readingTime(r, (*Reading).Ends) },
	"began_kwh": func(r *Record) (string, error) { return kwh(r, (*Reading).Begins) },
	"ended_kwh": func(r *Record) (string, error) { return kwh(r, (*Reading).Ends) },
}

func firstReading(r *Record, is func(*Reading) bool) *Reading {
	for i := range r.Payload.Readings {
		if is(&r.Payload.Readings[i]) {
			return &r.Payload.Readings[i]
		}
	}
	return nil
}

// readingTime returns the time of the first reading that satisfies is, or "" if there is none.
func readingTime(r *Record, is func(*Reading) bool) (string, error) {
	one := firstReading(r, is)
	if one == nil {
		return "", nil
	}
	at, err := one.At()
	return at.Format(time.RFC3339Nano), err
}

// kwh returns the value of the first reading that satisfies is, in kWh and without rounding.
func kwh(r *Record, is func(*Reading) bool) (string, error) {
	one := firstReading(r, is)
	if one == nil {
		return "", nil
	}
	switch text := string(one.Value); one.Unit {
	case "kWh":
		return text, nil
	case "Wh":
		return text + "e-3", nil
	}
	return "", fmt.Errorf("the unit is %q, not Wh or kWh", one.Unit)
}

// ocmfFormat decodes records in the Open Charge Metering Format.
type ocmfFormat struct {
	keys    map[string]*Key // by meter serial number; nil disables signature checks
	columns []func(r *Record) (string, error)
}

func newOCMFFormat(s *Decoder) (format, error) {
	f := &ocmfFormat{columns: make([]func(r *Record) (string, error), len(s.cols))}
	for i, c := range s.cols {
		if f.columns[i] = ocmfColumns[c.Name]; f.columns[i] == nil && !s.isMetadata(i) && i != s.time {
			return nil, fmt.Errorf("frame %q cannot fill column %s of %s: the supported columns are %s",
				s.rule, c.Name,
				s.schema.Relation.Name, strings.Join(slices.Sorted(maps.Keys(ocmfColumns)), ", "))
		}
	}
	if s.schema.Column("record") < 0 {
		return nil, fmt.Errorf("%s needs a column record of type text: without its text a record cannot "+
			"be checked", s.schema.Relation.Name)
	}
	if s.rule.Keys == "" {
		return f, nil
	}
	var err error
	f.keys, err = readKeys(s.rule.Keys)
	return f, err
}

// readKeys reads a file in which each line holds a meter's serial number and its public key.
func readKeys(path string) (map[string]*Key, error) {
	data, err := os.ReadFile(path)
	if err != nil {
		return nil, fmt.Errorf("read the keys of the meters: %w", err)
	}
	keys, line := map[string]*Key{}, 0
	for sc := bufio.NewScanner(bytes.NewReader(data)); sc.Scan(); {
		line++
		text := strings.TrimSpace(sc.Text())
		if text == "" || text[0] == '#' {
			continue
		}
		serial, key, _ := strings.Cut(text, " ")
		if keys[serial], err = ParseKey(key); err != nil {
			return nil, fmt.Errorf("%s, line %d: %w", path, line, err)
		}
	}
	return keys, nil
}

func (f *ocmfFormat) fill(s *Decoder, text string, row []value.Datum) error {
	r, err := ParseOCMF(text)
	if err != nil {
		return &record.DecodeError{Reason: err.Error()}
	}
	if f.keys != nil {
		if err := f.check(r); err != nil {
			return &record.DecodeError{Reason: err.Error()}
		}
	}
	for i, get := range f.columns {
		if get == nil || s.isMetadata(i) {
			continue
		}
		text, err := get(r)
		if err != nil {
			return s.columnError(i, err.Error())
		}
		if text == "" && !s.cols[i].NotNull {
			continue
		}
		if err := s.set(i, text, row); err != nil {
			return err
		}
	}
	return nil
}

func (f *ocmfFormat) check(r *Record) error {
	serial := r.Payload.Meter()
	key := f.keys[serial]
	if key == nil {
		return fmt.Errorf("no public key of meter %q: add it to the file of keys", serial)
	}
	err := r.Verify(key)
	if errors.Is(err, errSignature) {
		return fmt.Errorf("meter %s has not signed this record: it was altered, or another meter "+
			"signed it", serial)
	}
	return err
}

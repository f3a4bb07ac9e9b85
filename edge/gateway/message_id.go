package gateway

import (
	"bytes"
	"cmp"
	"encoding/json"
	"fmt"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"weir/client/detect"
	"weir/edge/frame"
	"weir/edge/settings"
)

// idExtractor returns a function that extracts the ID field from a record body. That function
// returns nil if the record has no ID. It cannot use a decoder, because the spool needs it before
// the relation's columns can be fetched from the network.
func idExtractor(s *settings.Source, rule frame.Rule) (func(body []byte) []byte, error) {
	field, err := idField(s, rule)
	if err != nil {
		return nil, err
	}
	absent := append([]string{""}, rule.Null...)
	if rule.Format == frame.JSON {
		for i, text := range absent {
			absent[i] = strconv.Quote(text)
		}
		absent = append(absent, "null")
	}
	return func(body []byte) []byte {
		if id := field(body); !slices.Contains(absent, string(id)) {
			return id
		}
		return nil
	}, nil
}

// idField is like idExtractor, but also returns fields that are empty or mean NULL.
func idField(s *settings.Source, rule frame.Rule) (func(body []byte) []byte, error) {
	switch {
	case s.Match != "":
		pattern, err := regexp.Compile(s.Match)
		if err != nil {
			return nil, fmt.Errorf("match: %w", err)
		}
		group := pattern.SubexpIndex(s.ID)
		if group < 0 {
			return nil, fmt.Errorf("match has no group %q, which id names", s.ID)
		}
		return func(body []byte) []byte {
			if m := pattern.FindSubmatch(body); m != nil {
				return m[group]
			}
			return nil
		}, nil
	case rule.Format == frame.JSON:
		return func(body []byte) []byte {
			var members map[string]json.RawMessage
			if json.Unmarshal(body, &members) != nil {
				return nil // the record will become a dead letter
			}
			return members[s.ID]
		}, nil
	case rule.Format == frame.CSV:
		field := slices.Index(rule.Columns, s.ID)
		if field < 0 {
			return nil, fmt.Errorf("id names %q, which is not in the frame's columns=", s.ID)
		}
		separator := cmp.Or(rule.Separator, ',')
		return func(body []byte) []byte {
			if !bytes.ContainsRune(body, '"') {
				for range field {
					_, body, _ = bytes.Cut(body, []byte{separator})
				}
				text, _, _ := bytes.Cut(body, []byte{separator})
				return text
			}
			fields, err := detect.NewRecords(strings.NewReader(string(body)), separator).Next()
			if err != nil || field >= len(fields) {
				return nil
			}
			return []byte(fields[field].Text)
		}, nil
	}
	return func(body []byte) []byte { return body }, nil
}

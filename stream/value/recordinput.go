package value

// ParseRecord is like ParseExact for a record, but does not need a RowType.
func ParseRecord(text string, t Type) (Datum, *Error) { return parseRecord(text, t, ParseExact) }

// parseRecord reads the text form of a record, as record_in in PostgreSQL's rowtypes.c does. read
// parses the fields.
func parseRecord(text string, t Type, read func(string, Type) (Datum, *Error)) (Datum, *Error) {
	p := arrayParser{text: text}
	malformed := func() (Datum, *Error) {
		return NullDatum, Errorf(StateBadText, "malformed record literal: %q", text)
	}
	if p.space(); !p.skip('(') {
		return malformed()
	}
	var fields []Datum
	for f := range t.EachField() {
		if len(fields) > 0 && !p.skip(',') {
			return malformed()
		}
		d := NullDatum
		if c := p.peek(); c != ',' && c != ')' {
			s, ok := p.recordField()
			if !ok {
				return malformed()
			}
			var err *Error
			if d, err = read(s, f.Type); err != nil {
				return NullDatum, err
			}
		}
		fields = append(fields, d)
	}
	if !p.skip(')') {
		return malformed()
	}
	if p.space(); p.pos != len(text) {
		return malformed()
	}
	return NewRecord(fields), nil
}

// skip consumes the next byte if it is c.
func (p *arrayParser) skip(c byte) bool {
	if p.peek() != c {
		return false
	}
	p.pos++
	return true
}

// recordField reads a field up to its delimiter. ok is false if the text ends first.
func (p *arrayParser) recordField() (s string, ok bool) {
	var out []byte
	for quoted := false; p.pos < len(p.text); p.pos++ {
		switch c, last := p.text[p.pos], p.pos+1 == len(p.text); {
		case !quoted && (c == ',' || c == ')'):
			return string(out), true
		case last:
		case c == '\\', c == '"' && quoted && p.text[p.pos+1] == '"':
			p.pos++
			out = append(out, p.text[p.pos])
		case c == '"':
			quoted = !quoted
		default:
			out = append(out, c)
		}
	}
	return "", false
}

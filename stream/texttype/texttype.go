package texttype

// Type identifies a text-backed type. The values are stored in catalogs and must never change.
type Type uint8

// The types.
const (
	Inet Type = iota + 1
	CIDR
	MACAddr
	Point
	LSeg
	Path
	Box
	Polygon
	Line
	Circle
	Bits   // bit varying
	TimeTZ // time with time zone
	TID    // tuple identifier, the type of ctid
	last   = TID
)

// Number parses a double precision number, and also returns it in PostgreSQL's output format.
type Number func(text string) (f float64, written string, ok bool)

var types = [last + 1]struct {
	name string
	read func(text string, n Number) (string, bool)
}{
	Inet:    {"inet", func(text string, _ Number) (string, bool) { return network(text, false) }},
	CIDR:    {"cidr", func(text string, _ Number) (string, bool) { return network(text, true) }},
	MACAddr: {"macaddr", func(text string, _ Number) (string, bool) { return macAddress(text) }},
	Point:   {"point", point},
	LSeg:    {"lseg", segment},
	Path:    {"path", path},
	Box:     {"box", box},
	Polygon: {"polygon", polygon},
	Line:    {"line", line},
	Circle:  {"circle", circle},
	Bits:    {"bit varying", func(text string, _ Number) (string, bool) { return bits(text) }},
	TID:     {"tid", tid},
	// Parsed by package value, like all time types.
	TimeTZ: {"time with time zone", func(string, Number) (string, bool) { return "", false }},
}

// Valid reports whether t is one of the types.
func (t Type) Valid() bool { return t > 0 && t <= last }

// String returns the SQL name of the type.
func (t Type) String() string {
	if !t.Valid() {
		return "text"
	}
	return types[t].name
}

// Named returns the type with the given SQL name.
func Named(name string) (Type, bool) {
	switch name {
	case "varbit":
		return Bits, true
	case "timetz":
		return TimeTZ, true
	}
	for t := Inet; t <= last; t++ {
		if types[t].name == name {
			return t, true
		}
	}
	return 0, false
}

// Read parses text and returns it in PostgreSQL's output format. ok is false if it is not a valid
// value.
func (t Type) Read(text string, n Number) (written string, ok bool) {
	return types[t].read(text, n)
}

package value

// firstCollation is the base of the type modifiers of text with a COLLATE clause, which are between
// those of the text-backed types and those of bit varying(n). Such values are ordinary texts and
// compare by bytes. For a language collation, the binder substitutes sort keys wherever order
// matters.
const firstCollation = jsonText + MaxEnum + 64

// Collation numbers. Those above CollationC are valid only within a single statement.
const (
	CollationC    = 1
	MaxCollations = 60
)

// Collated returns the text type with collation n, which is between 1 and MaxCollations.
func Collated(n int) Type { return withModifier(Text, firstCollation+n) }

// Collation returns the collation of a text type or of an array's elements, or 0 for the default.
func (t Type) Collation() int {
	if n := t.modifier() - firstCollation; (t.Kind == Text || t.Elem == Text) &&
		n > 0 && n <= MaxCollations {
		return n
	}
	return 0
}

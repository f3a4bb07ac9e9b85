package value

// A text with COLLATE has a type of its own, whose modifier lies between those of the types that
// are kept as text and those of bit varying(n). Its values are texts like any other, and compare
// by bytes: the binder puts sort keys in their place where a language orders them.
const firstCollation = jsonText + MaxEnum + 64

// The numbers of collations. Those above CollationC mean something only within one statement.
const (
	CollationC    = 1
	MaxCollations = 60
)

// Collated returns the type of texts with a collation, from 1 to MaxCollations.
func Collated(n int) Type { return withModifier(Text, firstCollation+n) }

// Collation returns the collation of a text or of the elements of an array, 0 for the default.
func (t Type) Collation() int {
	if n := t.modifier() - firstCollation; (t.Kind == Text || t.Elem == Text) &&
		n > 0 && n <= MaxCollations {
		return n
	}
	return 0
}

package load

import (
	"encoding/hex"
	"errors"
	"fmt"
	"slices"
	"strings"

	"weir/client/api"
	"weir/client/detect"
	"weir/stream/expr"
)

// checkColumns refuses a definition under which sealed values would be sent in clear text. The
// definition comes from a node, which must not learn them.
func (s *sealer) checkColumns(columns []api.RelationColumn) error {
	indexes := s.indexes()
	for _, c := range s.columns {
		for i, other := range columns {
			switch {
			case !slices.Contains(indexes, i) && namesColumn(other.Name, c.Column):
				return fmt.Errorf("column %q could receive the values of %q in clear text, because their "+
					"names are alike: rename one of them, or seal both", other.Name, c.Column)
			case other.Watermark && (i == c.at || generatedFrom(other, c.at)):
				return fmt.Errorf("column %q cannot be sealed: the watermark depends on it, and is sent "+
					"in clear text", c.Column)
			}
		}
	}
	return nil
}

// indexes returns the positions of the sealed columns in the relation's description.
func (s *sealer) indexes() (out []int) {
	for _, c := range s.columns {
		out = append(out, c.at)
	}
	return out
}

// namesColumn reports whether a name in a file can refer to a column.
func namesColumn(name, column string) bool {
	return detect.FindColumn([]detect.Column{{Name: column}}, name) == 0
}

// generatedFrom reports whether c is a generated column that may read the column at an index.
func generatedFrom(c api.RelationColumn, at int) bool {
	if c.Generated == "" {
		return false
	}
	code, err := hex.DecodeString(c.Generated)
	if err != nil {
		return true
	}
	e, _, err := expr.DecodeExpr(code)
	return err != nil || slices.Contains(expr.Columns(e), at)
}

// checkSealedFields refuses a layout that lacks a sealed column although head names it. The node's
// columns decide the separator and the header, so a column "meter,price" would get entire lines.
func (f *File) checkSealedFields(head []byte) error {
	if f.config.NoHeader && len(f.config.sealed) > 0 {
		return errors.New("--seal needs a header: without one, the order of columns that the node " +
			"reports would decide which values are sent in clear text")
	}
	separators := ",;\t|\r\n" + string(f.layout.Separator)
	separates := func(r rune) bool { return strings.ContainsRune(separators, r) }
	for _, at := range f.config.sealed {
		name := f.schema.Relation.Columns[at].Name
		for _, repeated := range f.layout.Repeated {
			if namesColumn(repeated, name) {
				return fmt.Errorf("the header has the sealed column %q twice, so its values could be "+
					"sent in clear text: rename one of them", name)
			}
		}
		if f.layout.Fields[at] >= 0 || detect.IsIgnored(f.config.Ignore, name) {
			continue
		}
		for field := range strings.FieldsFuncSeq(string(head), separates) {
			if namesColumn(field, name) {
				return fmt.Errorf("the file names the sealed column %q, but not as a field of the detected "+
					"header, so its values could be sent in clear text: if it has none, use --ignore %[1]q",
					name)
			}
		}
	}
	return nil
}

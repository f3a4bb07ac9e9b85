package parse

import "github.com/multigres/multigres/go/common/parser"

// Upload is UPLOAD BLOB 'hash' SIZE n [OFFSET k] DATA 'base64'.
type Upload struct {
	Hash, Data   Name // string literals
	Size, Offset uint64
}

// cutUpload parses an Upload statement, which PostgreSQL's grammar does not have.
func (c *cutter) cutUpload() (err error) {
	if !c.words(0, "upload", "blob") {
		return nil
	}
	u := new(Upload)
	if u.Hash, err = c.literal(2); err != nil {
		return err
	}
	if !c.words(3, "size") {
		return c.syntax(3)
	}
	if u.Size, err = c.offset(4); err != nil {
		return err
	}
	at := 5
	if c.words(at, "offset") {
		if u.Offset, err = c.offset(at + 1); err != nil {
			return err
		}
		at += 2
	}
	if !c.words(at, "data") {
		return c.syntax(at)
	}
	if u.Data, err = c.literal(at + 1); err != nil {
		return err
	}
	if at+2 != len(c.toks) {
		return c.syntax(at + 2)
	}
	c.clauses.Upload = u
	return nil
}

// literal reads a string literal at token i.
func (c *cutter) literal(i int) (Name, error) {
	if i >= len(c.toks) || c.toks[i].kind != parser.SCONST {
		return Name{}, c.syntax(i)
	}
	return Name{Name: c.toks[i].str, At: c.toks[i].start}, nil
}

package parse

// Link is FROM NETWORK server, ... VIEW source in CREATE STREAM or CREATE TABLE.
type Link struct {
	Servers []Name
	Source  Name
	// At is the byte offset of FROM.
	At int
	// NoColumns is set if the statement has no column list, which PostgreSQL's grammar requires.
	NoColumns bool
}

// AlterLink is ALTER STREAM | TABLE relation ADD | DROP FROM NETWORK server, ...
type AlterLink struct {
	Relation Name
	Servers  []Name
	Drop     bool
}

// cutLink parses Link and AlterLink. It runs after STREAM has been replaced by TABLE.
func (c *cutter) cutLink() error {
	create := c.words(0, "create", "table")
	if !create && !c.words(0, "alter", "table") {
		return nil
	}
	at := 2
	if create && c.words(at, "if", "not", "exists") {
		at += 3
	}
	relation, at, err := c.relation(at)
	if err != nil {
		return nil // the grammar reports the error
	}
	if create {
		return c.cutLinkClause(at)
	}
	a := &AlterLink{Relation: relation, Drop: c.words(at, "drop", "from", "network")}
	if !a.Drop && !c.words(at, "add", "from", "network") {
		return nil
	}
	if a.Servers, at, err = c.servers(at + 3); err == nil && at < len(c.toks) {
		err = c.syntax(at)
	}
	c.clauses.AlterLink = a
	return err
}

// cutLinkClause parses the Link of a CREATE statement whose name ends before token from.
func (c *cutter) cutLinkClause(from int) (err error) {
	l := &Link{NoColumns: !c.punct(from, '(')}
	if !l.NoColumns {
		from = c.closing(from) + 1
	}
	if !c.words(from, "from", "network") {
		return nil
	}
	l.At = c.toks[from].start
	var at int
	if l.Servers, at, err = c.servers(from + 2); err != nil {
		return err
	}
	if !c.words(at, "view") && !c.words(at, "table") && !c.words(at, "stream") {
		return c.syntax(at)
	}
	if l.Source, at, err = c.relation(at + 1); err != nil {
		return err
	}
	c.cut(from, at)
	c.clauses.Link = l
	return nil
}

// servers reads a list of names from token at on.
func (c *cutter) servers(at int) (list []Name, next int, err error) {
	for ; ; at += 2 {
		n, err := c.name(at)
		if list = append(list, n); err != nil || !c.punct(at+1, ',') {
			return list, at + 1, err
		}
	}
}

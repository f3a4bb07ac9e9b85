package split

import (
	"errors"
	"fmt"
	"slices"
	"strconv"
)

// topN splits a block in which only DISTINCT or LIMIT needs rows of several parts. Each part
// applies them to its own rows, and the parent applies them again.
func (s *splitter) topN(v *view, b *block) error {
	if !b.distinct && len(b.limit) == 0 {
		return errOtherShape
	}
	items, columns := []string{b.items.String()}, linkable(columnNames(v.Relation))
	expressions, link := b.expressions(), s.fresh(v.Name+"_link")
	// terms translates sort expressions to the columns of the link, and adds the missing ones.
	terms := func(list tokens) string {
		var out []string
		for _, item := range list.list() {
			e, direction := sortTerm(item)
			i := outputIndex(e, v.labels)
			if i < 0 {
				i = slices.IndexFunc(expressions, e.equal)
			}
			if i < 0 {
				i, columns = len(columns), append(columns, s.fresh("sort_key"))
				items = append(items, aliased(e.String(), columns[i]))
				expressions = append(append(expressions, make([]tokens, i-len(expressions))...), e)
			}
			out = append(out, quote(link)+"."+quote(columns[i])+direction)
		}
		return commas(out)
	}
	on, order := terms(b.on), terms(b.order)
	if _, _, err := s.probe(b.selecting("", items...) + b.grouping()); err != nil {
		delete(s.names, link)
		return errOtherShape
	}
	if v.emit != "" {
		return errors.New("DISTINCT cannot close windows across parts: use GROUP BY")
	}
	limit, err := partLimit(b)
	if err != nil {
		return err
	}
	head := s.helper(v.Relation, "partial") + " (" + commas(quoted(columns)) + ")" + v.options(true)
	r, err := s.partial(head, b.selecting(b.quantifier(b.on.String()), items...)+b.grouping()+
		clause("ORDER BY", b.order.String())+clause("", limit))
	if err != nil {
		return err
	}
	from := s.whole.qualified(v.Relation, link)
	if err := s.link(&s.part, r, from, ""); err != nil {
		return err
	}
	var outputs []string
	for i, name := range columnNames(v.Relation) {
		outputs = append(outputs, aliased(quote(columns[i]), name))
	}
	s.note("the parent sees the candidate rows of every part")
	return s.finish(v, v.finalHead(), selectList(b.quantifier(on), outputs)+clause("FROM", from)+
		clause("ORDER BY", order)+clause("", b.limit.String()), false)
}

// partLimit returns the LIMIT clause for a part, which must also send the rows that OFFSET skips.
func partLimit(b *block) (string, error) {
	if len(b.limit) == 0 {
		return "", nil
	}
	if len(b.order) == 0 || !b.limit.has("limit", "fetch") {
		return "", errors.New("a top-n over several parts needs both ORDER BY and LIMIT")
	}
	total := uint64(0)
	for i, t := range b.limit {
		n, err := strconv.ParseUint(t.written, 10, 62)
		switch {
		case err == nil:
			total += n
		case b.limit.is(i, "first", "next") && b.limit.is(i+1, "row", "rows"):
			total++
		case !b.limit.is(i, "limit", "offset", "fetch", "first", "next", "row", "rows", "only",
			"with", "ties"):
			return "", errors.New("write LIMIT and OFFSET as plain numbers")
		}
	}
	if b.limit.has("ties") {
		return fmt.Sprintf("FETCH FIRST %d ROWS WITH TIES", total), nil
	}
	return fmt.Sprint("LIMIT ", total), nil
}

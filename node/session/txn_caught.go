package session

import (
	"bytes"
	"strconv"

	"weir/app/tx"
)

// At SERIALIZABLE the body has what ROLLBACK TO takes back, too, and errors that a savepoint
// catches: the program has seen them, and goes on by them. Validators run it all again, with these
// savepoints.

// all reports whether the body says all that the program has seen.
func (b *Block) all() bool {
	return b.Queue.Limits.Rules.Programs &&
		b.session.Variables().Level() == serializable
}

// place names a savepoint that is set behind so many statements.
func place(statements int) string { return strconv.Quote("s" + strconv.Itoa(statements)) }

// set adds a savepoint to the body.
func (b *Block) set() error {
	if !b.all() {
		return nil
	}
	return b.says("SAVEPOINT " + place(len(b.Queue.Statements)))
}

// backTo takes back in the body what came after a savepoint.
func (b *Block) backTo(to *savepoint) error {
	if b.caught != nil {
		if err := b.Queue.Add(*b.caught, false); err != nil {
			return err
		}
		b.caught = nil
	}
	at := len(to.queue.Statements)
	for i := range b.Queue.Statements[at:] {
		b.Queue.Statements[at+i].Reads = true // nothing of it stays
	}
	return b.says("ROLLBACK TO SAVEPOINT " + place(at))
}

func (b *Block) says(text string) error {
	return b.Queue.Add(Statement{Text: text, Reads: true}, false)
}

// catch notes the error of a statement, for the savepoint that may catch it.
func (b *Block) catch(one Statement, err error) {
	rej := tx.AsReject(err)
	if rej == nil || !b.all() {
		return
	}
	if one.Shown = tx.ShownError(rej); one.Shown != nil {
		one.Plain, one.Reads = nil, true
		b.caught = &one
	}
}

// fails reports whether a statement fails as the program has seen it.
func fails(one Statement, err error) bool {
	rej := tx.AsReject(err)
	return rej != nil && len(one.Shown) > 0 && bytes.Equal(one.Shown, tx.ShownError(rej))
}

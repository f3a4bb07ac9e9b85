package catalog

import (
	"cmp"
	"slices"

	"weir/internal/canon"
)

// Commented says what a comment of a relation is on.
type Commented uint8

// What comments are on.
const (
	OnRelation   Commented = 0
	OnColumn     Commented = 1 // Number is its place
	OnIndex      Commented = 2 // Number is its id
	OnConstraint Commented = 3 // Name is its name
)

// MaxCommentBytes is how long a comment can be; longer is 54000.
const MaxCommentBytes = 4096

// Comment is a text for people on a relation or on something that belongs to it.
type Comment struct {
	On     Commented
	Number uint32
	Name   string
	Text   string
}

func (c Comment) compare(o Comment) int {
	return cmp.Or(
		cmp.Compare(c.On, o.On), cmp.Compare(c.Number, o.Number), cmp.Compare(c.Name, o.Name))
}

// Comments are those of a relation, in the order of what they are on.
type Comments []Comment

// With returns the comments with c in the place of the one on the same thing; "" removes it.
func (all Comments) With(c Comment) Comments {
	i, found := slices.BinarySearchFunc(all, c, Comment.compare)
	list := slices.Clone(all)
	if found {
		list = slices.Delete(list, i, i+1)
	}
	if c.Text != "" {
		list = slices.Insert(list, i, c)
	}
	return list
}

// On is the text on something, "" if there is none.
func (all Comments) On(on Commented, number uint32, name string) string {
	at := Comment{On: on, Number: number, Name: name}
	i, found := slices.BinarySearchFunc(all, at, Comment.compare)
	if !found {
		return ""
	}
	return all[i].Text
}

// Append appends the comments: what each is on, number u32, name, text.
func (all Comments) Append(b []byte) []byte {
	b = canon.AppendUvarint(b, uint64(len(all)))
	for _, c := range all {
		b = canon.AppendU32(append(b, byte(c.On)), c.Number)
		b = canon.AppendString(canon.AppendString(b, c.Name), c.Text)
	}
	return b
}

// ReadComments reads what Append writes.
func ReadComments(rd *canon.Reader) (all Comments) {
	for range rd.Count() {
		c := Comment{On: Commented(rd.Byte()), Number: rd.U32(), Name: rd.String(), Text: rd.String()}
		if n := len(all); c.On > OnConstraint || c.Text == "" ||
			n > 0 && all[n-1].compare(c) >= 0 {
			rd.Fail(canon.ErrValue)
		}
		all = append(all, c)
	}
	return all
}

package catalog

import (
	"cmp"
	"slices"

	"weir/internal/canon"
)

// CommentTarget is the kind of object to which a comment is attached.
type CommentTarget uint8

// The targets of comments.
const (
	OnRelation   CommentTarget = 0
	OnColumn     CommentTarget = 1 // Number is the column number
	OnIndex      CommentTarget = 2 // Number is the index id
	OnConstraint CommentTarget = 3 // Name is the constraint name
)

// MaxCommentBytes is the maximum length of a comment. A longer one is rejected with SQLSTATE 54000.
const MaxCommentBytes = 4096

// Comment is the text that COMMENT ON attaches to a relation or to one of its columns, indexes or
// constraints.
type Comment struct {
	On     CommentTarget
	Number uint32
	Name   string
	Text   string
}

func (c Comment) compare(o Comment) int {
	return cmp.Or(
		cmp.Compare(c.On, o.On), cmp.Compare(c.Number, o.Number), cmp.Compare(c.Name, o.Name))
}

// Comments are the comments of a relation, sorted by target.
type Comments []Comment

// With returns a copy in which c replaces any comment on the same object. An empty text removes the
// comment.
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

// On returns the comment on an object, or "" if there is none.
func (all Comments) On(on CommentTarget, number uint32, name string) string {
	at := Comment{On: on, Number: number, Name: name}
	i, found := slices.BinarySearchFunc(all, at, Comment.compare)
	if !found {
		return ""
	}
	return all[i].Text
}

// Append appends the encoding of the comments to b. Each consists of target, number (u32), name and
// text.
func (all Comments) Append(b []byte) []byte {
	b = canon.AppendUvarint(b, uint64(len(all)))
	for _, c := range all {
		b = canon.AppendU32(append(b, byte(c.On)), c.Number)
		b = canon.AppendString(canon.AppendString(b, c.Name), c.Text)
	}
	return b
}

// ReadComments decodes the output of Comments.Append.
func ReadComments(rd *canon.Reader) (all Comments) {
	for range rd.Count() {
		c := Comment{On: CommentTarget(rd.Byte()), Number: rd.U32(), Name: rd.String(), Text: rd.String()}
		if n := len(all); c.On > OnConstraint || c.Text == "" ||
			n > 0 && all[n-1].compare(c) >= 0 {
			rd.Fail(canon.ErrValue)
		}
		all = append(all, c)
	}
	return all
}

package parse

import (
	"github.com/multigres/multigres/go/common/parser/ast"

	"weir/stream/cost"
	"weir/stream/value"
)

// Raw is one parsed statement.
type Raw struct {
	// Text is the statement as written, without its semicolon and the space around it. What the
	// grammar would misread is written otherwise (see ParseAs), in as many bytes, and the
	// syntax of Flink is translated.
	Text string
	// Offset is the byte offset of Text in the whole text.
	Offset int
	// Canonical is the statement's text in one spelling: comments dropped, space, case and
	// quotes normalised. Equal token sequences have equal canonical texts.
	Canonical string
	// Tree is what the grammar made of the statement without its streaming clauses; nil for
	// statements that the grammar does not know at all (Clauses.Alter, Erase, Flush). Locations
	// are byte offsets in the whole text.
	Tree ast.Stmt
	// Clauses are the streaming clauses that were cut out.
	Clauses Clauses
	// Settings are those of SET STATEMENT ... FOR, which is no part of Text; nil without it.
	Settings *value.Settings
	// Custom has the custom settings of that prefix, such as app.tenant.
	Custom map[string]string
	// Notices are warnings for the client.
	Notices []Notice

	source      string       // the whole text, after translation
	translation *translation // nil if nothing was translated
	merged      *merged      // see Merged
}

// Clauses are the streaming clauses of a statement.
type Clauses struct {
	Stream     bool        // CREATE, DROP, ALTER STREAM or SOURCE; ... APPEND ONLY
	Watermarks []Watermark // WATERMARK FOR c AS expr [GLOBAL], in written order
	// EmitOnClose is EMIT ON WINDOW CLOSE, at byte offset EmitAt.
	EmitOnClose bool
	EmitAt      int
	AsOf        *uint64     // AS OF HEIGHT h
	Writers     []Name      // GRANT ... WRITERS (...)
	Admins      []Name      // CREATE ROLE ... ADMIN 'KEY', ...
	Joint       *Joint      // CREATE or ALTER ROLE ... JOINT (...)
	Key         []Name      // WITH (key = (...)) of a materialised view
	Partitions  []Partition // PARTITION BY in SESSION(...)
	Matches     []Match     // MATCH_RECOGNIZE (...), in their order
	OrReplace   bool        // CREATE OR REPLACE MATERIALIZED VIEW
	ExplainView bool        // EXPLAIN MATERIALIZED VIEW v
	// Joins are the ASOF and temporal joins, by the byte offsets of their words JOIN.
	Joins map[int]*JoinClause
	// Aggregate is CREATE AGGREGATE ... RETURNS, which Tree has as CREATE FUNCTION.
	Aggregate bool
	// Atomic is the text between BEGIN ATOMIC and END in the definition of a routine.
	Atomic *string
	// Versioned is CREATE TABLE ... WITH SYSTEM VERSIONING.
	Versioned bool
	// Unversioned is ALTER TABLE ... DROP SYSTEM VERSIONING.
	Unversioned bool
	// SystemTimes are the tables that are read at a time.
	SystemTimes []SystemTime
	Portion     *Portion

	Alter *Alter // ALTER MATERIALIZED VIEW v SUSPEND | RESUME [CASCADE] [FROM RETAINED]
	Erase *Erase // ERASE FROM s WHERE weir_offset BETWEEN a AND b [WITHIN 'interval']
	// AlterWatermark is ALTER STREAM s SET WATERMARK or ADVANCE WATERMARK.
	AlterWatermark *AlterWatermark
	Upload         *Upload // UPLOAD BLOB
	CreateModel    *CreateModel
	DropModel      *DropModel
	OnModel        bool  // GRANT or REVOKE ... ON MODEL
	Link           *Link // FROM NETWORK
	AlterLink      *AlterLink
	// Retained is FROM RETAINED of a CREATE MATERIALIZED VIEW.
	Retained bool
	Cutover  *Cutover
	// Except are the columns that stars leave out, * EXCEPT (a, t.b), by the stars' byte offsets. The
	// name of a table stands in Schema.
	Except map[int][]Name
	// IgnoreNulls are the calls with IGNORE NULLS, by the byte offsets of their names.
	IgnoreNulls  map[int]bool
	RespectNulls map[int]bool // likewise
	// TryCast is set if the statement has the word TRY_CAST, and its syntax knows that.
	TryCast bool
	Flush   bool // FLUSH
	// Comments are the COMMENT clauses of CREATE TABLE.
	Comments []Comment
	// StatementSet is BEGIN STATEMENT SET, which Tree has as BEGIN.
	StatementSet bool
}

// Name is a name with its byte offset in the whole text.
type Name struct {
	Schema string // of a relation; "": written without one
	Name   string
	At     int
}

// Partition is PARTITION BY Keys in the window table function whose name is at byte offset At.
type Partition struct {
	At   int
	Keys []Name
}

// Watermark is WATERMARK FOR Column AS Expr [GLOBAL].
type Watermark struct {
	Column Name
	Expr   ast.Node
	Global bool
}

// Alter is ALTER MATERIALIZED VIEW View SUSPEND, RESUME or CANCEL REPLACEMENT.
type Alter struct {
	View            Name
	Resume, Cascade bool
	Retained        bool // FROM RETAINED
	NoBacklog       bool // WITHOUT BACKLOG
	Gap             bool // WITH GAP
	Cancel          bool
}

// Erase is ERASE FROM Stream: its rows with offsets First to Last, or the key that Where names.
type Erase struct {
	Where ast.Node // nil: offsets are named

	Stream      Name
	First, Last uint64
	Within      string // an interval, "": none
	WithinAt    int
}

// Whole reports whether the clauses are all of their statement.
func (c *Clauses) Whole() bool {
	return c.Alter != nil || c.Erase != nil || c.Flush || c.AlterWatermark != nil || c.Upload != nil ||
		c.DropModel != nil || c.CreateModel != nil && c.CreateModel.Hash != nil ||
		c.AlterLink != nil || c.Link != nil && c.Link.NoColumns
}

// Position turns a byte offset of the whole text, as trees and clauses have it, into a 1-based
// character position; 0 for offsets that are not known.
func (r *Raw) Position(offset int) int {
	if offset <= 0 && r.Offset > 0 {
		return 0
	}
	if r.translation != nil {
		return r.translation.position(offset)
	}
	return position(r.source, offset)
}

// ReadOnly reports whether the statement is a query that changes no table, or an EXPLAIN or COPY TO
// of one.
func (r *Raw) ReadOnly() bool { return readOnly(r.Tree) }

func readOnly(n ast.Node) bool {
	switch n := n.(type) {
	case *ast.ExplainStmt:
		return readOnly(n.Query)
	case *ast.CopyStmt:
		return !n.IsFrom && (n.Query == nil || readOnly(n.Query))
	case *ast.SelectStmt:
		if n.WithClause != nil && n.WithClause.Ctes != nil {
			for _, item := range n.WithClause.Ctes.Items {
				if cte, ok := item.(*ast.CommonTableExpr); ok && !readOnly(cte.Ctequery) {
					return false
				}
			}
		}
		return n.IntoClause == nil
	}
	return false
}

// LikeWords returns the keywords of the n-th LIKE in the column list of a CREATE TABLE, from 0.
func (r *Raw) LikeWords(n int, meter *cost.Meter) (words []string) {
	toks, _ := lexWithin(r.Text, anySize, meter)
	depth, inside := 0, false
	for i, t := range toks {
		switch {
		case inside && (t.punct(',') || t.punct(')')):
			return words
		case inside && t.keyword && !t.quoted:
			words = append(words, t.str)
		case t.punct('('):
			depth++
		case t.punct(')'):
			depth--
		case depth == 1 && t.is("like") && (toks[i-1].punct('(') || toks[i-1].punct(',')):
			inside = n == 0
			n--
		}
	}
	return words
}

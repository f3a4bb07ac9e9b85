package ddl

import (
	"fmt"
	"maps"
	"slices"

	"weir/app/replicated"
	"weir/app/tx"
	"weir/app/writeset"
	"weir/stream/batch"
	"weir/stream/catalog"
	"weir/stream/plan"
	"weir/stream/sql"
)

// Block is what accepted definitions change: the block in progress, with its running views.
type Block interface {
	// Define adds a relation, Redefine gives it its next version, Forget removes it with its rows.
	Define(def *catalog.Relation)
	Redefine(def *catalog.Relation)
	Forget(def *catalog.Relation)
	// StartView fills a view that is defined; AwaitView leaves that to its inputs, which are being
	// replaced.
	StartView(def *catalog.Relation, p plan.Node)
	AwaitView(def *catalog.Relation, p plan.Node)
	// ReplaceView gives a view another query at once, Succeed beside the old one: see
	// catalog.Succeed.
	ReplaceView(def *catalog.Relation, p plan.Node)
	Succeed(made []*catalog.Relation)
	DefineIndex(x *catalog.Index)
	ForgetIndex(x *catalog.Index)
	// Halt suspends a view, Restart fills it again.
	Halt(view uint32, reason string)
	Restart(view uint32)
	// Granted opens the writers that a grant names; Revoked closes those of a role.
	Granted(relation uint32, role string, writers []string)
	Revoked(relation uint32, role string)
	// AdvanceWatermark raises watermark k of a stream to at least a time.
	AdvanceWatermark(stream uint32, k int, to int64)
	// DropGrants forgets all grants on a relation or a schema.
	DropGrants(id uint32)
	// Stage hands over which rows of a table left and came.
	Stage(relation uint32, delta *batch.Batch)
	Erase(def *catalog.Relation, e replicated.Erased)
	// DropLoad removes the rows of a load, whose definition this is.
	DropLoad(def *catalog.Relation)
}

// Body judges the definitions of one body.
type Body struct {
	// Created are the views that the body creates, replaces or resumes.
	Created []uint32
	// Regranted are the relations whose readers, owner or query the body may have changed.
	Regranted []uint32
	Notices   []tx.Notice
	// Alone: there is no other operation in the transaction.
	Alone bool
	// Checking is the table to which the last statement has added constraints that are to be checked.
	Checking uint32
	// Rows is how many rows the last statement has written.
	Rows int64

	s       *writeset.State
	begun   bool                           // its signer may define
	resumed map[uint32]bool                // views that the body resumes
	erased  map[uint32][]replicated.Erased // what the body erases, by stream
	steps   []Step                         // of the statement that is judged
}

// Step is a part of what applying a statement does.
type Step struct {
	// Catalog is what the statement has left.
	Catalog *catalog.Catalog
	Do      func(b Block)
}

// New begins a body.
func New(s *writeset.State) *Body { return &Body{s: s} }

// Copy returns the body as it is, for a savepoint.
func (d *Body) Copy() Body {
	out := *d
	out.resumed, out.erased = maps.Clone(d.resumed), maps.Clone(d.erased)
	out.Created, out.Notices = slices.Clip(d.Created), slices.Clip(d.Notices)
	out.Regranted = slices.Clip(d.Regranted)
	return out
}

// copiedPerUnit is how many relations of the catalog a unit of work copies.
const copiedPerUnit = 10

// MaxDefinitions is how many definitions a transaction can have: each copies the catalog.
const MaxDefinitions = 1024

// Run judges a statement and stages it.
func (d *Body) Run(stmt sql.Statement) (steps []Step, rej *tx.Reject) {
	d.steps, d.Rows, d.Checking = nil, 0, 0
	if s, ok := stmt.(*sql.Attach); ok { // it defines nothing
		rej = d.attach(s)
		return d.steps, rej
	}
	temporary, _ := sql.Temporary(d.s.Catalog(), stmt)
	if !d.begun && !temporary {
		if rej := d.s.MayDefine(); rej != nil {
			return nil, rej
		}
		d.begun = true
	}
	if d.s.Definitions++; d.s.Definitions > MaxDefinitions && !temporary {
		rej := tx.RejectSQL("54000", fmt.Sprintf("a transaction can have at most %d definitions",
			MaxDefinitions))
		rej.Hint = "Use several transactions."
		return nil, rej
	}
	d.s.Budget.Take(1 + int64(d.s.Catalog().Len()/copiedPerUnit))
	d.s.ChargeCatalog(1) // applying it makes the engine look at all relations again
	if rej := idsLeft(d.s.Catalog()); rej != nil {
		return nil, rej
	}
	if rej := d.number(stmt); rej != nil {
		return nil, rej
	}
	defer d.own(stmt)
	before := d.s.Catalog()
	if rej = d.define(stmt); rej == nil {
		rej = d.fits(before)
	}
	return d.steps, rej
}

func (d *Body) define(stmt sql.Statement) (rej *tx.Reject) {
	switch s := stmt.(type) {
	case *sql.CreateStream:
		rej = d.create(s.Relation, nil, s.Exists)
	case *sql.CreateTable:
		if rej = d.create(s.Relation, nil, s.Exists); rej == nil {
			rej = d.indexLike(s)
		}
	case *sql.CreateView:
		if s.Replaces {
			rej = d.replace(s)
		} else {
			rej = d.createView(s)
		}
	case *sql.CreatePlainView:
		rej = d.createPlain(s.Relation)
	case *sql.CreateSequence:
		rej = d.createSequence(s)
	case *sql.AlterSequence:
		rej = d.alterSequence(s)
	case *sql.CreateEnum:
		rej = d.createEnum(s.Relation)
	case *sql.CreateFunction:
		rej = d.createFunction(s)
	case *sql.DropFunction:
		rej = d.dropFunctions(s)
	case *sql.CreateIndex:
		rej = d.createIndex(s)
	case *sql.DropIndex:
		rej = d.dropIndexes(s)
	case *sql.AlterTable:
		rej = d.alterTable(s)
	case *sql.Alter:
		rej = d.alter(s)
	case *sql.RenameIndex:
		rej = d.renameIndex(s)
	case *sql.Truncate:
		rej = d.truncate(s)
	case *sql.CreateTableAs:
		rej = d.createAs(s)
	case *sql.Drop:
		rej = d.drop(s)
	case *sql.Grant:
		rej = d.grant(s)
	case *sql.AlterView:
		rej = d.alterView(s)
	case *sql.Erase:
		rej = d.erase(s)
	case *sql.CreateSchema, *sql.DropSchema, *sql.GrantSchema:
		rej = d.schema(stmt)
	default:
		rej = tx.RejectSQL("0A000", stmt.Tag()+" cannot be part of a transaction")
	}
	return rej
}

// spareIDs is how many ids one statement takes at most.
const spareIDs = 8

// idsLeft refuses definitions when the ids of relations run out: they are never given out twice.
func idsLeft(cat *catalog.Catalog) *tx.Reject {
	if cat.IDsLeft() >= spareIDs {
		return nil
	}
	return tx.RejectSQL("54000", "the network has run out of ids for relations")
}

// then adds what applying the statement does.
func (d *Body) then(do func(b Block)) {
	d.steps = append(d.steps, Step{Catalog: d.s.Catalog(), Do: do})
}

// unknown refuses a relation that a statement before has dropped.
func unknown(id uint32) *tx.Reject {
	return tx.Rejectf(tx.CodeUnknownRelation, "relation %d does not exist", id)
}

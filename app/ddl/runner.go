package ddl

import (
	"cmp"
	"fmt"
	"maps"
	"slices"

	"weir/app/dml"
	"weir/app/replicated"
	"weir/app/tx"
	"weir/app/writeset"
	"weir/protocol"
	"weir/protocol/legacy"
	"weir/stream/batch"
	"weir/stream/catalog"
	"weir/stream/plan"
	"weir/stream/sql"
)

// Block is the block in progress, with its running views, to which accepted DDL is applied.
type Block interface {
	// Define adds a relation, Redefine installs its next version, and Forget removes it together with
	// its rows.
	Define(def *catalog.Relation)
	Redefine(def *catalog.Relation)
	Forget(def *catalog.Relation)
	// StartView starts the backfill of a defined view. AwaitView postpones it until the view's inputs
	// have been replaced.
	StartView(def *catalog.Relation, p plan.Node)
	AwaitView(def *catalog.Relation, p plan.Node)
	// ReplaceView replaces a view's query immediately. Succeed instead backfills a successor while the
	// old query keeps running; see catalog.Succeed.
	ReplaceView(def *catalog.Relation, p plan.Node, spared ...uint32)
	Succeed(made []*catalog.Relation)
	DefineIndex(x *catalog.Index)
	ForgetIndex(x *catalog.Index)
	// Halt suspends a view, and Restart rebuilds it.
	Halt(view uint32, reason string)
	Restart(view uint32)
	// Continue lets a suspended view catch up. Without a backlog, it stays suspended.
	Continue(view uint32)
	// Sever installs severed views, each followed by its error relation. They keep their rows, and
	// are suspended without a backlog.
	Sever(defs []*catalog.Relation)
	// SkipGap lets a view whose backlog has ended continue without the unread rows that have expired.
	SkipGap(view uint32)
	// Cancel removes a group of successors, given with their error relations.
	Cancel(gone []*catalog.Relation)
	// DropBacklog discards the state of a suspended view, and of the views above it.
	DropBacklog(view uint32)
	// Withhold suspends a view that may show rows erased from a stream or a history, unless it has yet
	// to read them. e is nil for a history. With discard, it can then only be rebuilt.
	Withhold(view, source uint32, e *replicated.Erased, discard bool)
	// EraseKey removes the versions of an encoded primary key from all backlogs.
	EraseKey(history uint32, key []byte)
	// Granted opens the producers that a grant names, and Revoked closes up to limit of the roles'.
	Granted(relation uint32, role string, writers []string)
	Revoked(relation uint32, roles []string, limit int)
	// AdvanceWatermark raises watermark k of a stream to at least the given time.
	AdvanceWatermark(stream uint32, k int, to int64)
	// DropGrants deletes all grants on a relation, a function or a schema.
	DropGrants(id uint32)
	// Stage adds a table's delta to the current segment.
	Stage(relation uint32, delta *batch.Batch)
	Erase(def *catalog.Relation, e replicated.Erased)
	// DropLoad deletes the rows of the load with the given definition.
	DropLoad(def *catalog.Relation)
	// DropChangeLogs deletes the change logs of a load.
	DropChangeLogs(l *dml.Load)
}

// Runner validates and stages the DDL statements of one transaction.
type Runner struct {
	// Created lists the views that the transaction creates, replaces or resumes.
	Created []uint32
	// Regranted lists the relations whose readers, owner or query the transaction may have changed.
	Regranted []uint32
	// Comparisons has those that the transaction's views begin to make.
	Comparisons []Comparison
	Notices     []tx.Notice
	// Alone is set if the transaction has only one operation.
	Alone bool
	// Signature is that of the transaction, unless a log could publish it; see blind.NewSecret.
	Signature []byte
	// Text is that of the next statement, for weir_definitions.
	Text string
	// Validating is the table to which the last statement added constraints that still have to be
	// validated in the background, or 0.
	Validating uint32
	// Rows is the number of rows that the last statement wrote.
	Rows int64

	s       *writeset.State
	begun   bool            // the signer's right to run DDL is checked
	resumed map[uint32]bool // views that the transaction resumes
	steps   []Step          // of the current statement
	// withheld lists the views that the transaction suspends for their erased rows.
	withheld []uint32
	// computed holds the rows of the current ALTER TABLE or CREATE TABLE AS, if a job produced them.
	computed *dml.Result
	inScript bool             // a job has applied the current ALTER TABLE to rows that follow it
	before   *catalog.Catalog // the catalog before the current statement
	memo     memo
	evicts   bool // it is an Eviction, which the quotas and scripts of others must not stop
	// reindexed has the new definitions that the statements of such a job have given to indexes.
	reindexed []*catalog.Index
	// relabeling is set while the tables that hold an enum are rewritten, one after another.
	relabeling bool
	// relabelingJoint is also set if the enum is a joint one, which the views of others follow.
	relabelingJoint bool
}

// Step is one deferred action of a statement, to be run when its transaction is applied.
type Step struct {
	// Catalog is the staged catalog at the time when the step was added.
	Catalog *catalog.Catalog
	Do      func(b Block)
}

// New returns a Runner for the transaction with write set s.
func New(s *writeset.State) *Runner { return &Runner{s: s} }

// Copy returns a copy of the Runner for a savepoint.
func (d *Runner) Copy() Runner {
	out := *d
	out.resumed = maps.Clone(d.resumed)
	out.Created, out.Notices = slices.Clip(d.Created), slices.Clip(d.Notices)
	out.Regranted, out.Comparisons = slices.Clip(d.Regranted), slices.Clip(d.Comparisons)
	return out
}

// copiedPerUnit is the number of catalog relations that can be copied for one unit of work.
const copiedPerUnit = 10

// MaxDefinitions is the maximum number of DDL statements in a transaction. Each one copies the
// catalog.
const MaxDefinitions = 1024

// Run validates a statement, stages it in the write set, and returns the steps that apply it.
func (d *Runner) Run(stmt sql.Statement) (steps []Step, rej *tx.Reject) {
	d.steps, d.Rows, d.Validating, d.computed = nil, 0, 0, nil
	if s, ok := stmt.(*sql.Attach); ok { // it skips the checks below, unless it completes DDL
		if d.s.Member.Session != "" {
			return nil, tx.RejectSQL("0A000", "bulk changes are not supported after SET ROLE")
		}
		if rej = d.attach(s); rej != nil || d.computed == nil {
			return d.steps, rej
		}
		stmt, d.Text = d.computed.Statement, s.Statement
	}
	temporary, _ := sql.Temporary(d.s.Catalog(), stmt)
	if assumed := d.s.Member.Session != ""; (!d.begun || assumed) && !temporary {
		if rej := d.s.MayDefine(); rej != nil {
			return nil, rej
		}
		d.begun = d.begun || !assumed
	}
	if d.s.Definitions++; d.s.Definitions > MaxDefinitions && !temporary {
		rej := tx.RejectSQL("54000", fmt.Sprintf("a transaction can have at most %d DDL statements",
			MaxDefinitions))
		rej.Hint = "Use several transactions."
		return nil, rej
	}
	d.s.Budget.Take(1 + int64(d.s.Catalog().Len()/copiedPerUnit))
	d.s.ChargeCatalog(1) // applying it makes the engine revisit all relations
	if rej := idsLeft(d.s.Catalog()); rej != nil {
		return nil, rej
	}
	first := d.s.Catalog().NextID()
	if rej := d.createColumnSequences(stmt); rej != nil {
		return nil, rej
	}
	defer d.linkColumnSequences(stmt)
	before := d.s.Catalog()
	d.before, d.memo = before, memo{}
	_, d.evicts = stmt.(*Eviction)
	if rej = d.define(stmt); rej == nil {
		rej = d.settlePolicies(stmt.Common().Cascade)
	}
	if rej == nil {
		rej = d.checkFinal(stmt, before)
	}
	if rej == nil {
		d.releaseBlobs(before)
		rej = cmp.Or(d.checkLeafSize(before), d.checkTableFunctions(before), d.checkLinked(before),
			d.checkDependencies(before), d.checkCatalogQuotas(before), d.checkNamed(before),
			d.checkTypes(before))
	}
	if rej == nil {
		next := d.s.Catalog().NextID()
		rej = cmp.Or(checkNewIDs(d.s.X.Rules, before.NextID(), next), d.takeIDs(first, next))
	}
	if rej == nil {
		assertLoadable(d.s.X.Rules, before, d.s.Catalog())
		rej = d.checkAgreed(before)
	}
	d.hintAtDependents(stmt, rej)
	return d.steps, rej
}

func (d *Runner) define(stmt sql.Statement) (rej *tx.Reject) {
	switch s := stmt.(type) {
	case *sql.CreateStream:
		if rej = d.create(s.Relation, nil, s.Exists); rej == nil {
			rej = d.addLinks(s.Relation, s.Servers)
		}
	case *sql.CreateTable:
		if rej = d.create(s.Relation, nil, s.Exists); rej == nil {
			rej = cmp.Or(d.indexLike(s), d.addLinks(s.Relation, s.Servers))
		}
	case *sql.Server:
		rej = d.server(s)
	case *sql.AlterLink:
		rej = d.alterLink(s)
	case *sql.CreateView:
		if !s.Replaces {
			rej = d.createView(s)
		} else if rej = d.replace(s); rej == nil {
			rej = d.replaceAll(s.Rebuilt, HintCreate)
		}
	case *sql.CreatePlainView:
		rej = d.createPlain(s)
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
	case *sql.CreateModel:
		rej = d.createModel(s)
	case *sql.DropModel:
		rej = d.dropFunctions(&s.DropFunction)
	case *sql.UploadBlob:
		rej = d.upload(s)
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
		rej = d.truncateWithTriggers(s)
	case *sql.CreateTableAs:
		rej = d.createAs(s)
	case *sql.Drop:
		if len(s.Functions) > 0 {
			return d.dropFunctions(
				&sql.DropFunction{Info: s.Info, Functions: s.Functions, Relations: s.Relations})
		}
		rej = d.drop(s)
	case *sql.Grant:
		rej = d.grantOrRevoke(s)
	case *sql.AlterView:
		rej = d.alterView(s)
	case *sql.Erase:
		rej = d.erase(s)
	default:
		rej = d.defineSchemaOrOwner(stmt)
	}
	return rej
}

func (d *Runner) defineSchemaOrOwner(stmt sql.Statement) *tx.Reject {
	switch s := stmt.(type) {
	case *sql.CreateSchema, *sql.DropSchema, *sql.GrantSchema:
		return d.schema(stmt)
	case *sql.AlterOwner:
		return d.alterOwner(s)
	case *sql.Correction:
		return d.correctHistory(s)
	case *Eviction:
		return d.evict(s)
	case *Handover:
		return d.settleHandover(s)
	}
	return tx.RejectSQL("0A000", stmt.Tag()+" cannot be part of a transaction")
}

// MaxIDs bounds the ids that statements allocate. They must stay below those of temporary
// relations, which have no privileges. The margin is for the schemas of new organisations.
const MaxIDs = catalog.Temporary - 1<<16

// checkNewIDs rejects a statement that has advanced the counter of ids beyond MaxIDs.
func checkNewIDs(rules protocol.Rules, before, after uint32) *tx.Reject {
	if after == before || after <= MaxIDs || rules.Has(legacy.IDsReachTemporaryRange) {
		return nil
	}
	return tx.RejectSQL("54000", fmt.Sprintf("the network has used up its %d ids for objects", MaxIDs))
}

// spareIDs is the margin that versions 1 and 2 leave for the ids of one statement.
const spareIDs = 8

// idsLeft rejects DDL when relation ids are about to run out. Ids are never reused.
func idsLeft(cat *catalog.Catalog) *tx.Reject {
	if cat.IDsLeft() >= spareIDs {
		return nil
	}
	return tx.RejectSQL("54000", "the network has run out of ids for relations")
}

// addStep queues an action to run when the statement is applied.
func (d *Runner) addStep(do func(b Block)) {
	d.steps = append(d.steps, Step{Catalog: d.s.Catalog(), Do: do})
}

// unknown returns the rejection for a relation that an earlier statement has dropped.
func unknown(id uint32) *tx.Reject {
	return tx.Rejectf(tx.CodeUnknownRelation, "relation %d does not exist", id)
}

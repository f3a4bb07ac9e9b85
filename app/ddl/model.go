package ddl

import (
	"fmt"
	"slices"

	"weir/app/auth"
	"weir/app/training"
	"weir/app/tx"
	"weir/app/units"
	"weir/internal/txt"
	"weir/protocol/legacy"
	"weir/stream/blob"
	"weir/stream/catalog"
	"weir/stream/model"
	"weir/stream/plan"
	"weir/stream/sql"
	"weir/stream/value"
)

// trainedChunk is the size of the chunks in which a trained model is stored.
const trainedChunk = 256 << 10

// createModel defines or replaces a model. For one that is to be trained, it runs the query and
// stores its rows, so later writes do not affect the model.
func (d *Runner) createModel(s *sql.CreateModel) *tx.Reject {
	if s.Exists {
		return nil
	}
	if s.Source == nil {
		if rej := d.mayImport(s.Function.Model().Hash); rej != nil {
			return rej
		}
		return d.defineModel(s)
	}
	unit := d.s.System(units.KindTraining)
	jobs := training.Jobs(unit)
	if len(jobs) >= training.MaxJobs {
		rej := tx.RejectSQL("53400", fmt.Sprintf("at most %d models can be trained at a time",
			training.MaxJobs))
		rej.Hint = "Wait for one to finish, or drop it."
		return rej
	}
	role := d.s.Member.Role
	owners := usage{role: 1}
	for _, job := range jobs {
		if f := d.s.Catalog().FunctionByID(job); f != nil {
			owners[f.Owner]++
		}
	}
	trainers := quota{"models in training", training.MaxJobs}
	if rej := d.checkQuota(trainers, owners, role, 1); rej != nil {
		return rej
	}
	answer, rej := d.s.Answer(s.Source)
	if rej != nil {
		return rej
	}
	if len(answer) == 0 && d.s.ReachedHidden() { // later statements of the trial may name it
		return d.createFunction(&s.CreateFunction)
	}
	if len(answer) == 0 {
		return tx.RejectSQL("22023", "the query returns no rows to train on")
	}
	types := plan.Types(s.Source.Schema())
	if work := training.EncodeWork(len(answer), types); work > 0 {
		d.s.Budget.Take(work)
	}
	options, err := training.Encode(s.Training, types, answer)
	if err != nil {
		return tx.RejectSQL("22023", err.Error())
	}
	m := s.Function.Model()
	m.Height, m.Rows = d.s.Height, int64(len(answer))
	sql.SetModel(s.Function, m)
	if rej := d.defineModel(s); rej != nil {
		return rej
	}
	d.s.Budget.Take(training.BeginWork(len(answer), len(answer[0])))
	training.Begin(unit, s.Function.ID, options, answer)
	d.Notices = append(d.Notices, tx.Notice{
		SQLState: "00000",
		Message:  txt.Sprintf("model %q is being trained in the background", s.Function.Name),
		Hint:     "SELECT * FROM weir_models shows the progress.",
	})
	return nil
}

// defineModel stores a model. One that replaces another keeps its privileges.
func (d *Runner) defineModel(s *sql.CreateModel) *tx.Reject {
	rej := d.createFunction(&s.CreateFunction)
	if rej == nil && s.Replaces == 0 {
		d.s.MakeModelPrivate(s.Function)
	}
	return rej
}

// mayImport checks that the signer's role may have a blob: it has uploaded it, or may use a model
// that consists of it. Hashes are public, so naming one proves nothing.
func (d *Runner) mayImport(h blob.Hash) *tx.Reject {
	if d.s.X.Rules.Has(legacy.NewObjectsArePublic) || d.s.Member.Network {
		return nil
	}
	roles, role := d.s.System(units.KindAuth), d.s.Member.Role
	joint := mustRead(auth.LoadJoint(roles, role))
	for _, u := range d.uploads() {
		if u.Hash == h && u.Complete() && (mustRead(auth.ReadsAsOwner(roles, u.Role, role)) ||
			joint != nil && slices.Contains(joint.Members, d.orgOf(u.Role))) {
			return nil
		}
	}
	d.s.ChargeCatalog(1)
	for _, f := range d.s.Catalog().ModelsOf(h) {
		if mustRead(auth.MayExecute(roles, f.ID, f.Owner, role)) {
			return nil
		}
	}
	rej := tx.RejectSQL("42501", fmt.Sprintf("permission denied for blob %s", h))
	rej.Hint = "Another role has uploaded it. The owner of its model can GRANT EXECUTE ON MODEL."
	return rej
}

// checkModelsOfLabel refuses to rename a label that a model may have. A model keeps texts, and does
// not know from which enum they came, so any with the old or the new label counts. Those that the
// signer may not call do not, or the refusal would disclose their categories.
func (d *Runner) checkModelsOfLabel(enum *catalog.Relation, s *sql.Alter) *tx.Reject {
	if d.s.X.Rules.Has(legacy.RenamedLabelsChangePredictions) {
		return nil
	}
	d.s.ChargeCatalog(1)
	roles, signer := d.s.System(units.KindAuth), d.s.Member
	for _, f := range d.s.Catalog().Functions("") {
		m := f.Model()
		if m == nil {
			continue
		}
		d.s.Budget.Take(int64(1 + len(m.Inputs) + len(m.Outputs)))
		if !m.HasTexts() && m.Labels != value.Text ||
			!signer.Network && !mustRead(auth.MayExecute(roles, f.ID, f.Owner, signer.Role)) {
			continue
		}
		if m.Training() {
			rej := tx.RejectSQL("55000", txt.Sprintf(
				"cannot rename a label of type %s while model %q is being trained", enum.Name, f.Name))
			rej.Hint = "SELECT * FROM weir_models shows the progress."
			return rej
		}
		if !m.Ready() {
			continue
		}
		decoded := mustRead(blob.Compiled(d.s.Catalog().Blob(m.Hash), model.Decode))
		for _, label := range [...]string{s.OldLabel, s.NewLabel} {
			if decoded.Knows(label) {
				rej := tx.RejectSQL("0A000", txt.Sprintf(
					"cannot rename a label of type %s, because model %q has the category %q",
					enum.Name, f.Name, label))
				rej.Hint = "Export the model, drop it, and rename the label. Then train it again, or " +
					"import it again if its categories are not those of this type."
				return rej
			}
		}
	}
	return nil
}

// FinishTraining stores the model that training has produced or, if that is nil, the reason for its
// failure. It returns the steps that apply the change.
func (d *Runner) FinishTraining(
	id uint32, passes int, trained *model.Model, failure string,
) []Step {
	f := *d.s.Catalog().FunctionByID(id)
	m := f.Model()
	m.Passes, m.Failure, d.s.Member.Role = int64(passes), failure, f.Owner
	if trained != nil {
		if rej := d.storeBlob(trained); rej != nil {
			m.Failure = rej.Message
		} else {
			m.Describe(trained)
		}
	}
	sql.SetModel(&f, m)
	d.s.Define().MoveFunction(&f)
	d.putFunction(&f)
	return d.steps
}

// storeBlob stores a trained model as if its owner had uploaded it.
func (d *Runner) storeBlob(m *model.Model) *tx.Reject {
	data := m.Bytes()
	if len(data) > blob.MaxBytes {
		return tx.RejectSQL("54000", fmt.Sprintf("the model has %d bytes, but can have at most %d",
			len(data), blob.MaxBytes))
	}
	for at := 0; at < len(data); at += trainedChunk {
		chunk := data[at:min(at+trainedChunk, len(data))]
		rej := d.upload(&sql.UploadBlob{Hash: m.Hash(), Size: len(data), Offset: at, Data: chunk})
		if rej != nil {
			return rej
		}
	}
	return nil
}

package verdict

import (
	"strings"
	"time"

	"weir/client/api"
	"weir/client/statement"
	"weir/client/verify"
	"weir/client/verify/comet"
	"weir/stream/catalog"
	"weir/stream/sql"
)

// DefaultMemory is the default of Options.MaxMemory.
const DefaultMemory = verify.DefaultMemory

// Options specifies what the verifier trusts.
type Options struct {
	Genesis []byte        // the exact bytes of the trusted genesis.json, or nil
	Header  string        // the trusted header as HEIGHT:HASH, instead of Genesis
	MaxAge  time.Duration // 0 accepts any age
	Now     time.Time
	// MaxMemory and Watch are as in verify.Options.
	MaxMemory int64
	Watch     func(held int64) error
	// Rules lists the acceptable values of Rules.Hash. ApprovedBy lists organisations that must have
	// approved the definitions behind the answer. If both are empty, any definitions are accepted.
	Rules, ApprovedBy []string
	// AllowAmbiguous accepts a file with Verdict.Ambiguities, as earlier releases have made some.
	AllowAmbiguous bool
	// Database is the private database that the file must be from; empty means the shared one.
	Database string
	// SignedBy are members of it that must have signed. If there are any, they suffice.
	SignedBy []string
}

// Checks returns the options that do not concern the trust root.
func (o Options) Checks() verify.Options {
	return verify.Options{
		Now: o.Now, MaxAge: o.MaxAge, MaxMemory: o.MaxMemory, Watch: o.Watch,
		Demand:         verify.Demand{Hashes: o.Rules, ApprovedBy: o.ApprovedBy},
		AllowAmbiguous: o.AllowAmbiguous, Database: o.Database, SignedBy: o.SignedBy,
	}
}

// Verdict describes what a proof file proves.
type Verdict struct {
	SQL    string     `json:"sql"`
	Answer api.Result `json:"answer"`
	// ReliedOn lists the assumptions as sentences: the trust root, the header, the validator sets, and
	// the conditions that must hold.
	ReliedOn []string `json:"relied_on"`
	// SearchPath has the schemas in which SQL looks up names, unless that is only public.
	SearchPath []string `json:"search_path,omitempty"`
	// Dialect is the release whose rules gave SQL its meaning. AsOf is set if SQL names its height.
	Dialect string `json:"dialect,omitempty"`
	AsOf    bool   `json:"as_of,omitempty"`
	// Attested is set if validators have computed the answer for a role. The file has no input rows.
	Attested *Attested `json:"attested,omitempty"`
	// Database is set if the answer is from a private database.
	Database *Database `json:"database,omitempty"`
	// Statement is set if the file is one. Its formulas are those of the close, unlike Rules.
	Statement *statement.Statement `json:"statement,omitempty"`
	// Objects lists the relations, types and functions to which the names in SQL refer.
	Objects []Object `json:"objects,omitempty"`
	// Rules has the definitions behind the answer, and who controls them, from protocol version 4 on.
	Rules *Rules `json:"rules,omitempty"`
	// Ambiguities are the choices of the prover that may have changed the answer. Honest nodes of
	// this release leave none, and only AllowAmbiguous accepts any. They are among the Warnings too.
	Ambiguities []string `json:"ambiguities,omitempty"`
	// Stale says which link was too far behind its source when the answer was signed, if any.
	Stale string `json:"stale,omitempty"`
	// Errors is the number of rows that the views in the answer omit because of errors.
	Errors uint64 `json:"errors"`
	// Warnings names those views, and the relations that hold the failed rows.
	Warnings []string `json:"warnings,omitempty"`
	// CompleteFrom describes streams whose retention has removed rows, and views that were created
	// from such streams. If it is empty, the answer is based on the complete history.
	CompleteFrom []string `json:"complete_from,omitempty"`
	// Through lists the indexes through which rows were read, each with its defining statement.
	Through []string `json:"through,omitempty"`
	// Models lists the models and WebAssembly modules on which the answer depends.
	Models []Model `json:"models,omitempty"`
	// StateHeader is the header that signs the answer. Only its time dates the answer.
	StateHeader Header `json:"state_header,omitzero"`
	// Header is the newest header that the file proves. In a renewed file it is newer than the answer.
	Header Header `json:"header"`
	// Signers lists the validators whose signatures on that header are in the file. Validators is the
	// size of the validator set.
	Signers    []Signer `json:"signers,omitempty"`
	Validators int      `json:"validators,omitempty"`
	// Consistency is set instead of SQL and Answer for a consistency proof. It describes what is
	// proven about the stream.
	Consistency []string `json:"consistency,omitempty"`
	// Lineage is set if the file also proves the input rows behind the answer. Its Checked says what
	// was verified about them, and ReliedOn what was not.
	Lineage *api.Lineage `json:"lineage,omitempty"`
	// Complete is set if the file proves that Lineage lacks no row of a stream or table.
	Complete bool `json:"complete,omitempty"`
	// Parts is set for a deep proof. It lists the links through which rows of the lineage came.
	Parts []Part `json:"parts,omitempty"`
	// Cosignatures is set by weir verify --witness.
	Cosignatures []Cosignature `json:"cosignatures,omitempty"`

	blinded []*catalog.Relation // see SelectsOwnRows
}

// Cosignature says that a witness had seen the header of the answer by a time.
type Cosignature struct {
	Witness string    `json:"witness"`
	Time    time.Time `json:"time"`
}

// Part is the source of imported rows.
type Part struct {
	Server   string `json:"server"`
	Relation string `json:"relation"` // that imported the rows
	Height   int64  `json:"height"`   // of the source, at the last import
	// Verdict is what the source proves about the rows, or nil if the file does not follow them.
	Verdict *Verdict `json:"verdict"`
}

// Header identifies a block header and its network.
type Header struct {
	ChainID string    `json:"chain_id"`
	Genesis api.Hex   `json:"genesis"`
	Height  int64     `json:"height"`
	Hash    api.Hex   `json:"hash"`
	Time    time.Time `json:"time"`
}

// Signer identifies a validator by its address, and by its name in the trusted genesis file.
type Signer struct {
	Address api.Hex `json:"address"`
	Name    string  `json:"name,omitempty"`
}

func newest(rep *verify.Report) Header {
	height, hash, at := rep.Newest()
	return Header{rep.ChainID, rep.Genesis[:], height, hash[:], at}
}

func stateHeader(rep *verify.Report) Header {
	return Header{rep.ChainID, rep.Genesis[:], rep.Height + 1, rep.HeaderHash[:], rep.HeaderTime}
}

// Database describes the private database that an answer is from.
type Database struct {
	Name     string   `json:"name"`
	Members  []string `json:"members"`
	SignedBy []string `json:"signed_by"`
	// Alone is set if those are no more than two thirds of the members.
	Alone bool `json:"alone"`
}

func databaseOf(rep *verify.Report) *Database {
	d := rep.Database
	if d == nil {
		return nil
	}
	return &Database{
		Name: d.Name, Members: d.Orgs(), SignedBy: rep.DatabaseSigners(), Alone: rep.Alone,
	}
}

// Verify verifies a proof file and returns what it proves. If it returns an error, the file proves
// nothing.
func Verify(file []byte, o Options) (*Verdict, error) {
	root, err := verify.ParseTrust(o.Header, o.Genesis)
	if err != nil {
		return nil, err
	}
	return VerifyWithRoot(file, root, o.Checks())
}

// VerifyWithRoot is like Verify, but takes a trust root that has already been parsed.
func VerifyWithRoot(file []byte, root comet.Root, o verify.Options) (*Verdict, error) {
	v, _, err := VerifyValues(file, root, o)
	return v, err
}

// VerifyValues is like VerifyWithRoot, but also returns the answer as typed values. That has no
// columns for a consistency proof, nor for an attested answer, which is only text.
func VerifyValues(file []byte, root comet.Root, o verify.Options) (
	*Verdict, *verify.Answer, error,
) {
	if statement.Is(file) {
		v, err := verifyStatement(file, root, o)
		return v, &verify.Answer{}, err
	}
	if verify.IsConsistency(file) {
		if err := o.Demand.Check(nil); err != nil {
			return nil, nil, err
		}
		rep, err := verify.VerifyConsistency(file, root, o)
		if err != nil {
			return nil, nil, err
		}
		return renderConsistency(rep), &verify.Answer{}, nil
	}
	rep, err := verifyQuery(file, root, o)
	if err != nil {
		return nil, nil, err
	}
	return render(rep), &rep.Answer, nil
}

// VerifyReport is like VerifyWithRoot for the proof of a query, but also returns the full report.
func VerifyReport(
	file []byte, root comet.Root, o verify.Options,
) (*Verdict, *verify.Report, error) {
	rep, err := verifyQuery(file, root, o)
	if err != nil {
		return nil, nil, err
	}
	return render(rep), rep, nil
}

// renderConsistency formats the report of a consistency proof.
func renderConsistency(rep *verify.ConsistencyReport) *Verdict {
	s := rep.Stream
	return &Verdict{
		Objects:     []Object{newObject(&rep.New, kindOf(s), s.Schema, s.Name, s.Owner)},
		StateHeader: stateHeader(&rep.New),
		Answer:      api.Result{Height: rep.New.Height, Rows: [][]*string{}},
		Header:      newest(&rep.New),
		Consistency: sentences(rep.Claim()),
		ReliedOn:    append(rep.Old.ReliedOn(), rep.New.ReliedOn()...),
	}
}

// render formats a report's values as text.
func render(rep *verify.Report) *Verdict {
	v := &Verdict{
		SQL: rep.SQL, Dialect: rep.Dialect.String(), AsOf: rep.AsOf, Objects: objectsOf(rep),
		Ambiguities: rep.Ambiguities, Errors: rep.ErrorCount, Warnings: rep.Warnings(),
		StateHeader: stateHeader(rep), Rules: rulesOf(rep.Rules, rep.Imports.Servers),
		blinded: blindedOf(rep),
	}
	v.Stale = rep.Imports.Stale
	v.Database = databaseOf(rep)
	signers, of := rep.Signers()
	for _, s := range signers {
		v.Signers = append(v.Signers, Signer{s.Address[:], s.Name})
	}
	v.Validators, v.Models = of, modelsOf(rep)
	if rep.Attested != nil {
		v.ReliedOn, v.Header = rep.ReliedOn(), newest(rep)
		v.addAttested(rep.Attested, rep.Height-1)
		return v
	}
	for _, p := range rep.Partial {
		v.CompleteFrom = append(v.CompleteFrom, p.String())
	}
	for _, x := range rep.Indexes {
		// an index of a constraint has no SQL
		v.Through = append(v.Through, strings.TrimSuffix(x.Name+": "+x.SQL, ": "))
	}
	v.ReliedOn, v.Header = rep.ReliedOn(), newest(rep)
	v.setSearchPath(rep.Path)
	settings := sql.SettingsOf(rep.SQL)
	for _, name := range settings.Changed() {
		v.addSetting(name, settings.Get(name))
	}
	if rep.Lineage != nil {
		v.Lineage, v.Complete = ProvenLineage(rep, settings), !isPartial(rep.Lineage)
		v.ReliedOn = append(v.ReliedOn, lineageAssumptions(rep.Lineage)...)
		v.Warnings = append(v.Warnings, v.Lineage.Notices...)
	}
	v.Answer = api.Result{Height: rep.Height, Rows: make([][]*string, len(rep.Answer.Rows))}
	for _, c := range rep.Answer.Columns {
		v.Answer.Columns = append(v.Answer.Columns, api.Column{Name: c.Name, Type: c.Type.String()})
	}
	for i, row := range rep.Answer.Rows {
		v.Answer.Rows[i] = make([]*string, len(row))
		for j, d := range row {
			if !d.IsNull() {
				text := settings.Format(d)
				v.Answer.Rows[i][j] = &text
			}
		}
	}
	return v
}

func (v *Verdict) setSearchPath(path []string) {
	if v.SearchPath = path; path != nil {
		v.ReliedOn = append(v.ReliedOn, "Relations without a schema are looked up in these: "+
			strings.Join(quoteNames(path), ", ")+".")
	}
}

func (v *Verdict) addSetting(name, value string) {
	v.ReliedOn = append(v.ReliedOn, "The query is computed and shown with "+name+" = '"+value+"'.")
}

// sentences splits a text into lines.
func sentences(text string) (out []string) {
	for s := range strings.Lines(text) {
		out = append(out, strings.TrimSpace(s))
	}
	return out
}

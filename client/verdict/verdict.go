package verdict

import (
	"strings"
	"time"

	"weir/client/api"
	"weir/client/verify"
	"weir/client/verify/comet"
	"weir/stream/sql"
)

// Options say what a verifier takes for granted.
type Options struct {
	Genesis []byte        // the exact bytes of the trusted genesis.json, or nil and
	Header  string        // the trusted header, HEIGHT:HASH
	MaxAge  time.Duration // 0: any age
	Now     time.Time
}

// Verdict is what evidence proves.
type Verdict struct {
	SQL    string     `json:"sql"`
	Answer api.Result `json:"answer"`
	// ReliedOn are sentences: the trust root, the header, the validator sets, what must hold.
	ReliedOn []string `json:"relied_on"`
	// Errors is how many rows the answer's views set aside as erroneous.
	Errors uint64 `json:"errors"`
	// Warnings name those views, and the relations that have the rows.
	Warnings []string `json:"warnings,omitempty"`
	// CompleteFrom are sentences about views that were made from what streams had kept, and about
	// streams that have forgotten rows; none: all that the answer is made of was there from the
	// start.
	CompleteFrom []string `json:"complete_from,omitempty"`
	// Through are the indexes that rows were read through, each with the statement that made it.
	Through []string `json:"through,omitempty"`
	// Header is the newest header that the file proves.
	Header Header `json:"header"`
	// Signers are the validators whose signatures of it the file has, out of Validators.
	Signers    []Signer `json:"signers,omitempty"`
	Validators int      `json:"validators,omitempty"`
	// Consistency are sentences about a stream, instead of SQL and an answer.
	Consistency []string `json:"consistency,omitempty"`
}

// Header names a header of a network: chain id and hash of the genesis file.
type Header struct {
	ChainID string    `json:"chain_id"`
	Genesis api.Hex   `json:"genesis"`
	Height  int64     `json:"height"`
	Hash    api.Hex   `json:"hash"`
	Time    time.Time `json:"time"`
}

// Signer is a validator by its address, and by the name that the trusted genesis file gives it.
type Signer struct {
	Address api.Hex `json:"address"`
	Name    string  `json:"name,omitempty"`
}

func newest(rep *verify.Report) Header {
	height, hash, at := rep.Newest()
	return Header{rep.ChainID, rep.Genesis[:], height, hash[:], at}
}

// Judge checks an evidence file and says what it proves. An error says why it proves nothing.
func Judge(file []byte, o Options) (*Verdict, error) {
	root, err := verify.ParseTrust(o.Header, o.Genesis)
	if err != nil {
		return nil, err
	}
	return Under(file, root, verify.Options{Now: o.Now, MaxAge: o.MaxAge})
}

// Under is Judge under a trust root that has been read already.
func Under(file []byte, root comet.Root, o verify.Options) (*Verdict, error) {
	o.CheckText = checkSQL
	if verify.IsConsistency(file) {
		rep, err := verify.VerifyConsistency(file, root, o)
		if err != nil {
			return nil, err
		}
		return renderConsistency(rep), nil
	}
	rep, err := verify.Verify(file, root, o)
	if err != nil {
		return nil, err
	}
	return render(rep), nil
}

// renderConsistency writes what a consistency file shows as text.
func renderConsistency(rep *verify.ConsistencyReport) *Verdict {
	return &Verdict{
		Answer:      api.Result{Height: rep.New.Height, Rows: [][]*string{}},
		Header:      newest(&rep.New),
		Consistency: sentences(rep.Claim()),
		ReliedOn:    append(rep.Old.ReliedOn(), rep.New.ReliedOn()...),
	}
}

// render writes a report's values as text.
func render(rep *verify.Report) *Verdict {
	v := &Verdict{SQL: rep.SQL, Errors: rep.ErrorCount, Warnings: rep.Warnings()}
	signers, of := rep.Signers()
	for _, s := range signers {
		v.Signers = append(v.Signers, Signer{s.Address[:], s.Name})
	}
	v.Validators = of
	for _, p := range rep.Partial {
		v.CompleteFrom = append(v.CompleteFrom, p.String())
	}
	for _, x := range rep.Indexes {
		v.Through = append(v.Through, strings.TrimSuffix(x.Name+": "+x.SQL, ": ")) // of a constraint
	}
	v.ReliedOn, v.Header = rep.ReliedOn(), newest(rep)
	if rep.Path != nil {
		v.ReliedOn = append(v.ReliedOn,
			"Relations without a schema are looked up in these: "+strings.Join(rep.Path, ", ")+".")
	}
	settings := sql.SettingsOf(rep.SQL)
	for _, name := range settings.Changed() {
		v.ReliedOn = append(v.ReliedOn,
			"The query is computed and shown with "+name+" = '"+settings.Get(name)+"'.")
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

// sentences are the lines of a text.
func sentences(text string) (out []string) {
	for s := range strings.Lines(text) {
		out = append(out, strings.TrimSpace(s))
	}
	return out
}

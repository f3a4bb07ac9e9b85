package main

import (
	"cmp"
	"context"
	"fmt"
	"os"
	"time"

	"github.com/spf13/pflag"

	"weir/client/api"
	"weir/client/verdict"
	"weir/client/verify"
	"weir/client/verify/comet"
	"weir/internal/objstore"
	"weir/internal/term"
	"weir/lake/export"
)

// verifyExportFlags holds the flags of weir verify that apply only to Iceberg tables.
type verifyExportFlags struct {
	part  string
	asOf  int64
	moved bool
}

func (f *verifyExportFlags) register(flags *pflag.FlagSet) {
	flags.StringVar(&f.part, "part", "",
		"verify only this share of the data files, as in 3/100")
	flags.Int64Var(&f.asOf, "as-of", 0,
		"verify the snapshot of this block (default: the current one)")
	flags.BoolVar(&f.moved, "moved", false,
		"accept a copy whose metadata names another location")
}

// selects reports whether weir verify is to treat its argument as an export.
func (f *verifyExportFlags) selects(location string) bool {
	info, err := os.Stat(location)
	return objstore.IsS3(location) || err == nil && info.IsDir() || *f != verifyExportFlags{}
}

// exportTrust parses the value of --trust.
func exportTrust(text string) (*comet.Root, error) {
	o, err := (&verifyFlags{trust: text}).options()
	if err != nil {
		return nil, err
	}
	root, err := verify.ParseTrust(o.Header, o.Genesis)
	return &root, err
}

// verifiedExport is what weir verify prints for an export.
type verifiedExport struct {
	Relation string         `json:"relation"`
	Owner    string         `json:"owner"`
	Height   int64          `json:"height"`
	AppHash  api.Hex        `json:"app_hash"`
	Header   verdict.Header `json:"header"`
	Digest   string         `json:"digest"`
	Part     string         `json:"part"`
	Rows     int64          `json:"rows"`
	Warnings []string       `json:"warnings,omitempty"`
	Seconds  float64        `json:"seconds"`
}

func (sh *shell) verifyExport(ctx context.Context, location string, f *verifyFlags) error {
	if info, err := os.Stat(location); err == nil && !info.IsDir() {
		return usagef("--part, --as-of and --moved apply only to exports, not to proof files")
	}
	if f.against != "" || f.models != nil {
		return usagef("--against and --model apply only to proof files, not to exports")
	}
	part, err := export.ParsePart(cmp.Or(f.export.part, "1/1"))
	if err != nil {
		return usagef("--part: %v", err)
	}
	root, err := exportTrust(f.trust)
	if err != nil {
		return err
	}
	store, err := objstore.Open(location)
	if err != nil {
		return usagef("%v", err)
	}
	v, err := sh.verifySnapshot(ctx, store, part, export.Options{
		Trust: *root, Height: f.export.asOf, Moved: f.export.moved, Now: time.Now(), MaxAge: f.maxAge,
	})
	if err == nil && f.remember {
		err = sh.remember(root.Genesis, v.Header)
	}
	if err != nil {
		return fmt.Errorf("%s: %w", location, err)
	}
	return sh.print(v, func() {
		fmt.Fprintf(sh.out, "proven: %s of %s, as of block %d\n", countRows(v.Rows), v.Relation, v.Height)
		fmt.Fprintf(sh.out, "signed at %s\nowner: %s\napp hash: %X\n",
			v.Header.Time.Format(time.RFC3339), v.Owner, []byte(v.AppHash))
		if part != export.Whole {
			fmt.Fprintf(sh.out, "This is only part %s. All parts must report the digest %s\n", v.Part,
				v.Digest)
		}
		for _, w := range v.Warnings {
			fmt.Fprintf(sh.out, "WARNING: %s\n", term.Printable(w))
		}
	})
}

func (sh *shell) verifySnapshot(
	ctx context.Context, store objstore.Store, part export.Part, o export.Options,
) (*verifiedExport, error) {
	s, err := export.Open(ctx, store, o)
	if err != nil {
		return nil, err
	}
	header, hash := s.Header(), s.Header().Hash()
	v := &verifiedExport{
		Relation: s.QuotedName(), Owner: verify.QuoteName(s.Def.Owner),
		Height: s.Height, AppHash: s.AppHash[:], Digest: s.Digest(),
		Part: fmt.Sprintf("%d/%d", part.Index, part.Count), Rows: s.Rows(part), Warnings: s.AllWarnings(),
		Header: verdict.Header{
			ChainID: header.ChainID, Genesis: s.Genesis, Height: header.Height, Hash: hash[:],
			Time: s.HeaderTime(),
		},
	}
	if part.Index == 1 {
		strays, err := s.Strays(ctx)
		if err != nil { // a running export may just have deleted an old snapshot
			v.Warnings = append(v.Warnings, fmt.Sprintf("cannot look for stray files: %v", err))
		} else if len(strays) > 0 {
			v.Warnings = append(v.Warnings, fmt.Sprintf("files that belong to no snapshot are not "+
				"verified, and Iceberg readers ignore them: %q (%d in all)", strays[0], len(strays)))
		}
	}
	bar := term.NewProgress(sh.err, "rows", uint64(v.Rows))
	defer bar.Finish()
	err = s.Verify(ctx, part, bar.Add)
	v.Seconds = time.Since(o.Now).Seconds()
	return v, err
}

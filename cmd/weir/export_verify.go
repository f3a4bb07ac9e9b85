package main

import (
	"cmp"
	"context"
	"fmt"
	"os"
	"time"

	"github.com/spf13/pflag"

	"weir/client/verify"
	"weir/client/verify/comet"
	"weir/cmd/internal/cli"
	"weir/cmd/internal/exporter"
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

func verifyExport(ctx context.Context, sh *shell, location string, f *verifyFlags) error {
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
	v, err := exporter.Verify(ctx, store, part, export.Options{
		Trust: *root, Height: f.export.asOf, Moved: f.export.moved, Now: time.Now(), MaxAge: f.maxAge,
		Database: sh.database,
	}, sh.err)
	if err == nil && f.remember {
		err = remember(sh, root.Genesis, v.Header)
	}
	if err != nil {
		return fmt.Errorf("%s: %w", location, err)
	}
	return sh.print(v, func() {
		fmt.Fprintf(sh.out, "proven: %s of %s, as of block %d\n", cli.Count(v.Rows, "row"),
			v.Relation, v.Height)
		fmt.Fprintf(sh.out, "signed at %s\nowner: %s\napp hash: %X\n",
			v.Header.Time.Format(time.RFC3339), v.Owner, []byte(v.AppHash))
		if d := v.Database; d != nil {
			fmt.Fprintf(sh.out, "private database: %s of %s\n", d.Name, printableList(d.Members))
		}
		if part != export.Whole {
			fmt.Fprintf(sh.out, "This is only part %s. All parts must report the digest %s\n", v.Part,
				v.Digest)
		}
		for _, w := range v.Warnings {
			fmt.Fprintf(sh.out, "WARNING: %s\n", term.Printable(w))
		}
	})
}

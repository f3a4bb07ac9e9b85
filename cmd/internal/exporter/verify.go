package exporter

import (
	"context"
	"fmt"
	"io"
	"time"

	"weir/client/api"
	"weir/client/verdict"
	"weir/client/verify"
	"weir/internal/objstore"
	"weir/internal/term"
	"weir/lake/export"
)

// Verified is what weir verify prints for an export.
type Verified struct {
	Relation string         `json:"relation"`
	Owner    string         `json:"owner"`
	Height   int64          `json:"height"`
	AppHash  api.Hex        `json:"app_hash"`
	Header   verdict.Header `json:"header"`
	Database *Database      `json:"database,omitempty"`
	Digest   string         `json:"digest"`
	Part     string         `json:"part"`
	Rows     int64          `json:"rows"`
	Warnings []string       `json:"warnings,omitempty"`
	Seconds  float64        `json:"seconds"`
}

// Database is the private database that an export is from.
type Database struct {
	Name    string   `json:"name"`
	Members []string `json:"members"`
}

// Verify verifies a part of an Iceberg export, and shows its progress.
func Verify(
	ctx context.Context, store objstore.Store, part export.Part, o export.Options,
	progress io.Writer,
) (*Verified, error) {
	s, err := export.Open(ctx, store, o)
	if err != nil {
		return nil, err
	}
	header, hash := s.Header(), s.Header().Hash()
	v := &Verified{
		Relation: s.QuotedName(), Owner: verify.QuoteName(s.Def.Owner),
		Height: s.Height, AppHash: s.AppHash[:], Digest: s.Digest(),
		Part: fmt.Sprintf("%d/%d", part.Index, part.Count), Rows: s.Rows(part), Warnings: s.AllWarnings(),
		Header: verdict.Header{
			ChainID: header.ChainID, Genesis: s.Genesis, Height: header.Height, Hash: hash[:],
			Time: s.HeaderTime(),
		},
	}
	if d := s.Database(); d != nil {
		v.Database = &Database{d.Name, d.Orgs()}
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
	bar := term.NewProgress(progress, "rows", uint64(v.Rows))
	defer bar.Finish()
	err = s.Verify(ctx, part, bar.Add)
	v.Seconds = time.Since(o.Now).Seconds()
	return v, err
}

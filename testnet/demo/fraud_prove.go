package demo

import (
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"time"

	"weir/client/api"
	"weir/client/verify"
)

func (f *fraud) proofPath() string { return filepath.Join(f.dir, "score.weir") }

// provenLineage fetches the proof of the site's score in a view, and verifies it offline.
func (f *fraud) provenLineage(ctx context.Context, view string) (*Proven, []byte, error) {
	sql := fmt.Sprintf("SELECT * FROM %s WHERE site = %s", view, f.site)
	l, err := f.client.Why(ctx, sql, api.WhyOptions{Proof: true})
	if err != nil {
		return nil, nil, err
	}
	start := time.Now()
	p, err := f.Verify(l.Proof, f.genesis)
	if err != nil {
		return nil, nil, fmt.Errorf("a valid proof was rejected: %w", err)
	}
	if p.SQL != sql || p.Lineage == nil || len(p.Answer.Rows) != 1 {
		return nil, nil, fmt.Errorf("the file does not prove the lineage of one row of %s", sql)
	}
	f.say("   %s\n   proof of %d bytes, verified offline in %.1f ms\n", sql, len(l.Proof),
		1e3*time.Since(start).Seconds())
	return p, l.Proof, nil
}

// proveScore prints the lineage that the verifier has established, not the one that the node sent.
func (f *fraud) proveScore(ctx context.Context) error {
	p, proof, err := f.provenLineage(ctx, "scores")
	if err != nil {
		return err
	}
	if err := p.RequireModels([]string{f.version}); err != nil {
		return err
	}
	for _, r := range p.Lineage.Rows {
		f.say("     %s%s: %s", strings.Repeat("  ", r.Depth), r.Relation, r.Text())
		if r.Height != nil {
			f.say("  [block %d, %s, key %.8s]", *r.Height, r.Producer, r.SigningKey)
		}
		f.say("\n")
	}
	f.say("   checked:\n")
	for _, m := range p.Models {
		f.say("     - %s\n", m)
	}
	for _, s := range p.Lineage.Checked {
		f.say("     - %s\n", s)
	}
	f.say("   relying on:\n")
	for _, s := range p.ReliedOn {
		f.say("     - %s\n", s)
	}
	f.proof = proof
	return os.WriteFile(f.proofPath(), proof, 0o644)
}

// refuseOtherModel shows both ways to pass off another model's score, and that each fails.
func (f *fraud) refuseOtherModel(ctx context.Context) error {
	if _, err := f.trainModel(ctx, "lenient", createOtherModel); err != nil {
		return err
	}
	if err := f.createView(ctx, "lenient_scores", createOtherScores); err != nil {
		return err
	}
	p, other, err := f.provenLineage(ctx, "lenient_scores")
	if err != nil {
		return err
	}
	refusal := p.RequireModels([]string{f.version})
	if refusal == nil {
		return errors.New("the score of another model was accepted")
	}
	f.say("   it proves %s, but a verifier that requires the model fraud refuses it:\n     %v\n",
		p.Lineage.Rows[0].Text(), refusal)
	swapped, err := swapModels(f.proof, other)
	if err != nil {
		return err
	}
	if _, refusal = f.Verify(swapped, f.genesis); refusal == nil {
		return errors.New("a proof with a swapped model was accepted")
	}
	f.say("   every verifier refuses the first proof with its model swapped for that one:\n     %v\n",
		refusal)
	return nil
}

// swapModels returns a well-formed copy of a proof file that has the models of another one.
func swapModels(file, other []byte) ([]byte, error) {
	e, err := verify.Decode(file)
	if err != nil {
		return nil, err
	}
	donor, err := verify.Decode(other)
	if err != nil {
		return nil, err
	}
	e.Blobs = donor.Blobs
	return verify.Build(e)
}

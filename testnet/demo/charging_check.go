package demo

import (
	"context"
	"crypto/sha256"
	"errors"
	"fmt"
	"time"

	"weir/edge/decode"
	"weir/edge/frame"
)

// settle prints the bills, which are the rows of a view.
func (c *charging) settle(ctx context.Context) error {
	const all = "SELECT * FROM settlement ORDER BY month, payer"
	res, err := c.party[provider].client.Query(ctx, all)
	if err != nil {
		return err
	}
	c.say("   %s\n", all)
	c.table(res)
	_, err = c.november(ctx)
	return err
}

// november returns the provider's bill for November, in euros.
func (c *charging) november(ctx context.Context) (string, error) {
	res, err := c.party[provider].client.Query(ctx,
		"SELECT eur FROM settlement WHERE month = '2022-11-01' AND payer = 'provider'")
	if err != nil {
		return "", err
	}
	if len(res.Rows) != 1 || res.Rows[0][0] == nil {
		return "", errors.New("there is no bill for November")
	}
	return *res.Rows[0][0], nil
}

// proven fetches the proof file of a query, and returns the rows that it verifies offline.
func (c *charging) proven(ctx context.Context, sql string) (*Proven, []byte, error) {
	proof, err := c.party[provider].client.Prove(ctx, sql)
	if err != nil {
		return nil, nil, err
	}
	p, err := c.Verify(proof, c.genesis)
	if err != nil {
		return nil, nil, fmt.Errorf("a valid proof was rejected: %w", err)
	}
	return p, proof, nil
}

// unsigned returns the number of stored records, and those that lack a valid signature of their
// meter.
func (c *charging) unsigned(ctx context.Context) (checked int, bad []string, err error) {
	registered, _, err := c.proven(ctx, provenMeters)
	if err != nil {
		return 0, nil, err
	}
	keys := map[string]*decode.Key{}
	for _, r := range registered.Answer.Rows {
		if keys[*r[0]], err = decode.ParseKey(*r[1]); err != nil {
			return 0, nil, err
		}
	}
	records, _, err := c.proven(ctx, provenRecords)
	if err != nil {
		return 0, nil, err
	}
	for _, row := range records.Answer.Rows {
		r, err := decode.ParseOCMF(*row[0])
		if err != nil || keys[r.Payload.Meter()] == nil || r.Verify(keys[r.Payload.Meter()]) != nil {
			bad = append(bad, *row[0])
		}
	}
	return len(records.Answer.Rows), bad, nil
}

// check verifies the signatures of all records, as any party can at any time.
func (c *charging) check(ctx context.Context) error {
	start := time.Now()
	n, bad, err := c.unsigned(ctx)
	if err != nil {
		return err
	}
	if len(bad) > 0 {
		return fmt.Errorf("%d records lack a valid signature of their meter", len(bad))
	}
	c.say("   %d records, proven to be complete; each has a valid signature of its meter, "+
		"checked in %.1f s\n", n, time.Since(start).Seconds())
	return nil
}

// forge writes an altered record, detects and disputes it, and then sends the correct one.
func (c *charging) forge(ctx context.Context) error {
	before, err := c.november(ctx)
	if err != nil {
		return err
	}
	unchecked := frame.Rule{Format: frame.OCMF}
	if _, err := c.pump(ctx, "clerk", unchecked, []string{c.altered}); err != nil {
		return err
	}
	raised, err := c.november(ctx)
	if err != nil {
		return err
	}
	c.say("   the provider's bill for November rises from %s to %s euros\n", before, raised)
	_, bad, err := c.unsigned(ctx)
	if err != nil {
		return err
	}
	if len(bad) != 1 || bad[0] != c.altered {
		return fmt.Errorf("the check finds %d records, not the one that was altered", len(bad))
	}
	r, err := decode.ParseOCMF(bad[0])
	if err != nil {
		return err
	}
	c.say("   the check detects it: meter %s did not sign this version of record %s\n",
		r.Payload.Meter(), r.Payload.Page)
	if _, err := c.exec(ctx, provider, fmt.Sprintf(
		"INSERT INTO disputes VALUES ('%x', 'not signed by the meter')", sha256.Sum256([]byte(bad[0]))),
	); err != nil {
		return err
	}
	again, err := c.november(ctx)
	if err != nil {
		return err
	}
	if again != before {
		return fmt.Errorf("the disputed record still counts: %s, not %s", again, before)
	}
	c.say("   after the dispute, the bill is %s euros again\n", again)
	list := append(append([]string{}, c.meters.records...), c.meters.records[len(c.meters.records)-1])
	if _, err := c.gateway(ctx, list); err != nil {
		return err
	}
	right, err := c.november(ctx)
	if err != nil {
		return err
	}
	c.say("   the operator sends the original signed record, and the bill is %s euros\n",
		right)
	return nil
}

// proveBill proves the bills, and shows that an altered proof is rejected.
func (c *charging) proveBill(ctx context.Context) error {
	p, proof, err := c.proven(ctx, provenBill)
	if err != nil {
		return err
	}
	c.say("   %s\n", provenBill)
	c.table(&p.Answer)
	for _, r := range p.Rules.Objects {
		if r.Formula {
			c.say("   %s\n", r.Text)
		}
	}
	c.say("   %s\n", p.Rules.Summary[0])
	c.say("   proof of %d bytes, verified offline, relying on:\n", len(proof))
	for _, s := range p.ReliedOn {
		c.say("     - %s\n", s)
	}
	return c.refuseForged(proof, c.genesis)
}

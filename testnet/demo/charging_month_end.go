package demo

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"os"
	"strings"
	"time"

	"weir/client/api"
	"weir/client/statement"
	"weir/client/verdict"
	"weir/internal/sqlquote"
)

// createInvoices shows each party only its own bills, and keeps those of closed months.
const createInvoices = `CREATE MATERIALIZED VIEW due AS
SELECT month, payer, payee, sum(kwh) AS kwh, sum(eur) AS eur
FROM provider.settlement GROUP BY 1, 2, 3;
ALTER MATERIALIZED VIEW due ENABLE ROW LEVEL SECURITY;
CREATE POLICY own ON due USING (current_user IN (payer, payee));
CALL create_closing_view('invoices', source => 'due', period => 'month')`

// monthEnd closes a month of 2022 every two seconds, once the next month's energy price is known.
// MONTH stands for that month. A real script repeats every '1 month', and computes it from now().
const monthEnd = `CALL repeat_every('2 seconds');
DO $$ BEGIN
  IF NOT EXISTS (SELECT FROM supplier.energy_prices WHERE valid_from > MONTH) THEN
    RAISE 'the supplier has not finished the month' USING ERRCODE = '55000';
  END IF;
END $$;
CALL close_period('invoices', MONTH)`

const scheduleProposal = 5

// schedule has all parties approve the month end, and waits for its first run.
func (c *charging) schedule(ctx context.Context) error {
	c.say("   %s\n", strings.ReplaceAll(createInvoices, "\n", "\n   "))
	if err := c.agree(ctx, scheduleProposal-1, createInvoices, ", role => 'clearing'"); err != nil {
		return err
	}
	c.say("   %s\n", strings.ReplaceAll(monthEnd, "\n", "\n   "))
	// The votes must be cast by then. They take about as long as one of the earlier steps.
	first := time.Now().Add(2*time.Second+time.Since(c.began)/4).UTC().Format(time.DateTime) + "Z"
	month := "(date '2022-10-01' + interval '1 month' * " +
		"(extract(epoch FROM now() - timestamptz '" + first + "') / 2))::date"
	err := c.agree(ctx, scheduleProposal, strings.ReplaceAll(monthEnd, "MONTH", month),
		", role => 'clearing', at => "+sqlquote.Literal(first))
	if err != nil {
		return err
	}
	return c.awaitClosed(ctx, "2022-10-01")
}

func (c *charging) awaitClosed(ctx context.Context, month string) error {
	for end := time.Now().Add(2 * catchUpWait); ; time.Sleep(100 * time.Millisecond) {
		res, err := c.party[operator].client.Query(ctx,
			"SELECT height FROM clearing.invoices_periods WHERE month = '"+month+"'")
		switch {
		case err != nil:
			return err
		case len(res.Rows) > 0:
			c.say("   block %-4s closes %s, without a vote\n", *res.Rows[0][0], month)
			return c.reach(ctx, res.Height)
		case time.Now().After(end):
			return fmt.Errorf("the month %s has not been closed", month)
		}
	}
}

// correct changes a price of the closed month, and lets the next one close.
func (c *charging) correct(ctx context.Context) error {
	for _, sql := range []string{
		"UPDATE energy_prices SET eur_per_kwh = 0.21 WHERE valid_from = '2022-10-01Z'",
		"INSERT INTO energy_prices VALUES ('2022-12-01Z', 0.24)",
	} {
		r, err := c.exec(ctx, supplier, sql)
		if err != nil {
			return err
		}
		c.say("   block %-4d supplier  %s\n", r.Height, sql)
	}
	if err := c.awaitClosed(ctx, "2022-11-01"); err != nil {
		return err
	}
	for who, name := range partyNames {
		r, err := c.exec(ctx, who, fmt.Sprintf("CALL vote(%d, false)", scheduleProposal))
		if err != nil {
			return err
		}
		c.say("   block %-4d %-9s %s\n", r.Height, name, r.Notices[0].Message)
	}
	return nil
}

// issue fetches and verifies the supplier's statement for November, and leaves it in a file.
func (c *charging) issue(ctx context.Context) error {
	c.say("   weir statement clearing.invoices 2022-11-01 --group-by payer,payee\n")
	r := statement.Request{Period: "2022-11-01", By: []string{"payer", "payee"}}
	p := c.party[supplier]
	err := r.Resolve("clearing.invoices", func(name string) (*api.Relation, error) {
		return p.client.Relation(ctx, name)
	})
	if err != nil {
		return err
	}
	proof, err := p.signer.Attest(ctx, r.SQL(), nil)
	if err != nil {
		return err
	}
	page, err := verdict.NewStatement(r, proof)
	if err != nil {
		return err
	}
	v, err := c.Verify(page, c.genesis)
	if err != nil {
		return fmt.Errorf("a valid statement was rejected: %w", err)
	}
	for _, t := range v.Statement.Tables {
		if c.say("   %s\n", t.Title); len(t.Rows) != 1 {
			return fmt.Errorf("%s has %d rows instead of the supplier's one", t.Title, len(t.Rows))
		}
		c.table(&t.Result)
	}
	_, err = c.Verify(bytes.Replace(page, []byte("numeric>2"), []byte("numeric>9"), 1), c.genesis)
	if err == nil {
		return errors.New("a statement with an altered amount was accepted")
	}
	c.say("   with another amount on its page, it is %v\n", err)
	file, err := os.CreateTemp("", "weir-statement-*.html")
	if err != nil {
		return err
	}
	_, err = file.Write(page)
	c.say("   open it in a browser: %s\n", file.Name())
	return errors.Join(err, file.Close())
}

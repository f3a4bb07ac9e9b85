package demo

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	"weir/client"
	"weir/client/api"
	"weir/node/authn"
)

// createDriverBills is the script that gives each of the provider's drivers a bill of her own.
const createDriverBills = `CREATE MATERIALIZED VIEW clearing.bills AS
SELECT 'provider/' || card AS driver, date_trunc('month', ended)::date AS month,
       count(*) AS sessions, round(sum(kwh), 3) AS kwh, sum(eur) AS eur
FROM operator.charges GROUP BY 1, 2;
ALTER MATERIALIZED VIEW clearing.bills ENABLE ROW LEVEL SECURITY, SET (blinded = true);
CREATE POLICY own ON clearing.bills TO drivers USING (driver = current_subject());
GRANT USAGE ON SCHEMA clearing TO drivers;
GRANT SELECT ON clearing.bills TO drivers`

const (
	driver     = "provider/CARD1"
	driverBill = "SELECT * FROM clearing.bills WHERE driver = '" + driver + "' ORDER BY month"
)

// billDrivers creates one role for all drivers, and the view of their bills.
func (c *charging) billDrivers(ctx context.Context) error {
	if _, err := c.exec(ctx, provider, "CREATE ROLE drivers"); err != nil {
		return err
	}
	c.say("   %s\n", strings.ReplaceAll(createDriverBills, "\n", "\n   "))
	return c.agree(ctx, 3, createDriverBills, ", role => 'clearing'")
}

// proveAsDriver has a driver with a token of the provider prove her bill, and fail to read another.
func (c *charging) proveAsDriver(ctx context.Context) error {
	at := c.net.Nodes[provider]
	issuer, err := authn.OpenIssuer(at.Home, "drivers")
	if err != nil {
		return err
	}
	token, err := issuer.Issue(driver, time.Now().Add(time.Hour))
	if err != nil {
		return err
	}
	her, err := client.New(at.HTTP())
	if err != nil {
		return err
	}
	defer her.Close()
	if err := her.Authorize(token); err != nil {
		return err
	}
	c.say("   weir token create --role drivers --subject %s\n   %s\n", driver, driverBill)
	file, err := proveOnceFilled(ctx, her, driverBill)
	if err != nil {
		return err
	}
	p, err := c.Verify(file, c.genesis)
	if err != nil {
		return fmt.Errorf("a valid proof was rejected: %w", err)
	}
	c.table(&p.Answer)
	other, err := her.Query(ctx, strings.Replace(driverBill, "CARD1", "CARD2", 1))
	if err != nil || len(other.Rows) > 0 ||
		bytes.Contains(file, []byte("CARD2")) || bytes.Contains(file, []byte("CARD3")) {
		return errors.Join(errors.New("the driver can learn of other drivers"), err)
	}
	c.say("   her proof of %d bytes names no other driver, and she gets none of their bills\n",
		len(file))
	for _, r := range p.Rules.Objects {
		if !r.Formula {
			continue
		}
		if !slices.Equal(r.Approvers, partyNames[:]) {
			return fmt.Errorf("%s is approved only by %q", r.Name, r.Approvers)
		}
		c.say("   %s was approved by %s\n", r.Name, strings.Join(r.Approvers, ", "))
	}
	return nil
}

// proveOnceFilled fetches a proof, as soon as the view and its blinded tree have been filled.
func proveOnceFilled(ctx context.Context, from *client.Client, sql string) ([]byte, error) {
	for end := time.Now().Add(readyWait); ; time.Sleep(100 * time.Millisecond) {
		file, err := from.Prove(ctx, sql)
		refusal, ok := errors.AsType[*api.Error](err)
		if !ok || refusal.SQLState != "55000" || time.Now().After(end) {
			return file, err
		}
	}
}

package demo

import (
	"context"
	"errors"
	"fmt"
	"strings"

	"weir/client/api"
	"weir/internal/sqlquote"
)

// agree has the operator propose a script, and the others approve it.
func (c *charging) agree(ctx context.Context, proposal int, script, arguments string) error {
	call := "CALL propose(" + sqlquote.Literal(script) + arguments + ")"
	for who, name := range partyNames {
		r, err := c.exec(ctx, who, call)
		if err != nil {
			return err
		}
		c.say("   block %-4d %-9s %s\n", r.Height, name, r.Notices[len(r.Notices)-1].Message)
		call = fmt.Sprintf("CALL vote(%d, true)", proposal)
	}
	return nil
}

func (c *charging) handOver(ctx context.Context) error {
	c.say("   %s\n", strings.ReplaceAll(handOverViews, "\n", "\n   "))
	return c.agree(ctx, 1, handOverViews, "")
}

// settlementWith returns the statement that replaces what the provider pays for a month.
func settlementWith(eur string) string {
	return strings.NewReplacer("CREATE", "CREATE OR REPLACE",
		"VIEW settlement", "VIEW provider.settlement",
		"sum(eur) AS eur", eur+" AS eur").Replace(createSettlement)
}

// amend shows that the payer cannot lower its bills, and then introduces a discount for later ones.
func (c *charging) amend(ctx context.Context) error {
	before, err := c.november(ctx)
	if err != nil {
		return err
	}
	_, err = c.exec(ctx, provider, settlementWith("sum(round(eur / 2, 2))"))
	refusal, ok := errors.AsType[*api.Error](err)
	if !ok || refusal.SQLState != "42501" {
		return errors.Join(errors.New("the provider's change of the formula was not refused"), err)
	}
	c.say("   the provider tries to halve its bills: %s\n", refusal.Message)
	const discount = "sum(CASE WHEN ended < '2022-12-01Z' THEN eur ELSE round(eur * 0.98, 2) END)"
	c.say("   the operator proposes a discount from December: %s\n", discount)
	if err := c.agree(ctx, 2, settlementWith(discount), ", role => 'clearing'"); err != nil {
		return err
	}
	after, err := c.november(ctx)
	if err == nil && after != before {
		err = fmt.Errorf("the bill for November has changed from %s to %s", before, after)
	}
	return err
}

package demo

import (
	"context"
	"fmt"
	"sync"
	"sync/atomic"
	"time"

	"weir/client/api"
)

// payers is the number of transfers in flight.
const payers = 256

// payAll makes transfers that all change the first bank's account, while an auditor keeps proving
// the total. The payer that draws the middle transfer kills a validator.
func (c *clearing) payAll(parent context.Context) error {
	ctx, fail := context.WithCancelCause(parent)
	defer fail(nil)
	var next atomic.Int64
	var paying sync.WaitGroup
	start := time.Now()
	for range payers {
		paying.Go(func() {
			for n := int(next.Add(1)); n <= c.transfers && ctx.Err() == nil; n = int(next.Add(1)) {
				if err := c.pay(ctx, n); err != nil {
					fail(fmt.Errorf("transfer %d: %w", n, err))
				}
			}
		})
	}
	done := make(chan time.Duration, 1)
	go func() { paying.Wait(); done <- time.Since(start) }()
	proofs, err := c.audit(ctx, func() bool { return len(done) > 0 })
	if err != nil {
		fail(err)
	}
	took := <-done
	if err := context.Cause(ctx); err != nil {
		return err
	}
	c.say("   %d transfers in %.1f s, %.0f per second, and none conflicted\n", c.transfers,
		took.Seconds(), float64(c.transfers)/took.Seconds())
	c.say("   meanwhile the total was proven %d times, and was always %s\n", proofs, openingTotal)
	if err := c.reconcile(ctx); err != nil {
		return err
	}
	return c.net.Start(victim, !c.Keep)
}

// transfer returns the banks and the amount of transfer n. One of the banks is always the first.
func transfer(n int) (payer, payee, cents int) {
	other, cents := 1+n%(validators-1), 100+n*7919%50_000
	if n%2 == 0 {
		return other, 0, cents
	}
	return 0, other, cents
}

func money(cents int) string { return fmt.Sprintf("%d.%02d", cents/100, cents%100) }

func (c *clearing) pay(ctx context.Context, n int) error {
	if n == c.transfers/2 {
		if err := c.net.Kill(victim); err != nil {
			return err
		}
		c.say("   the validator of %s is killed (SIGKILL); its calls go on through the others\n",
			bankNames[victim])
	}
	payer, payee, cents := transfer(n)
	_, err := c.banks[payer].signer.Call(ctx, "clearing.transfer",
		fmt.Sprint("order-", n), bankNames[payee], money(cents), nil)
	return err
}

// audit proves the total until it is told to stop, and returns how often it did.
func (c *clearing) audit(ctx context.Context, stop func() bool) (proofs int, err error) {
	for ; proofs == 0 || !stop(); proofs++ {
		proven, err := c.proven(ctx, totalQuery)
		if err != nil {
			return proofs, err
		}
		if total := *proven.Answer.Rows[0][0]; total != openingTotal {
			return proofs, fmt.Errorf("the total is %s at height %d", total, proven.Answer.Height)
		}
	}
	return proofs, nil
}

func (c *clearing) proven(ctx context.Context, query string) (*Proven, error) {
	file, err := c.client.ProveRanges(ctx, query)
	if err != nil {
		return nil, err
	}
	return c.Verify(file, c.genesis)
}

// reconcile compares the proven balances with the banks' own books, which count each call once.
func (c *clearing) reconcile(ctx context.Context) error {
	books := [validators]int{-250_00, 250_00} // invoice-1
	for n := 1; n <= c.transfers; n++ {
		payer, payee, cents := transfer(n)
		books[payer], books[payee] = books[payer]-cents, books[payee]+cents
	}
	for _, b := range c.banks { // the auditor's node may be behind that of a bank
		st, err := b.client.Status(ctx)
		if err == nil {
			_, err = c.net.WaitFor(ctx, 0, func(own *api.Status) bool { return own.Height >= st.Height })
		}
		if err != nil {
			return err
		}
	}
	proven, err := c.proven(ctx, "SELECT * FROM clearing.accounts ORDER BY bank")
	if err != nil {
		return err
	}
	for i, row := range proven.Answer.Rows {
		if want := money(1_000_000_00 + books[i]); *row[1] != want {
			return fmt.Errorf("%s has %s, but its books say %s", *row[0], *row[1], want)
		}
	}
	c.say("   the proven balances equal the banks' own books, so each transfer was applied once:\n")
	c.table(&proven.Answer)
	return nil
}

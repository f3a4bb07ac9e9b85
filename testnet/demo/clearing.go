package demo

import (
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"weir/app/auth"
	"weir/client"
	"weir/client/api"
	"weir/client/verdict"
	"weir/internal/sqlquote"
	"weir/testnet"
)

// bankNames are the organisations, in the order of their validators.
var bankNames = [validators]string{"alder", "birch", "cedar", "dogwood"}

// The rules of the clearing house. docs/guides/clearing.md quotes clearingRules.
const (
	createClearing = "CREATE ROLE clearing JOINT (alder, birch, cedar, dogwood)"

	clearingRules = `CREATE TABLE clearing.accounts (bank text PRIMARY KEY,
  balance numeric(18,2) NOT NULL);
CREATE TABLE clearing.transfers (payer text, reference text, payee text, amount numeric(18,2),
  PRIMARY KEY (payer, reference));
CREATE PROCEDURE clearing.transfer(ref text, payee text, amount numeric, OUT remaining numeric)
LANGUAGE plpgsql SECURITY DEFINER AS $body$
BEGIN
  IF (amount > 0 AND amount = round(amount, 2)) IS NOT TRUE THEN
    RAISE 'invalid amount %', amount USING ERRCODE = 'invalid_parameter_value';
  END IF;
  UPDATE clearing.accounts SET balance = balance - amount WHERE bank = session_user
    RETURNING balance INTO remaining;
  IF NOT FOUND THEN
    RAISE '% has no account', session_user USING ERRCODE = 'insufficient_privilege';
  ELSIF remaining < 0 THEN
    RAISE 'insufficient funds' USING ERRCODE = 'CL001',
      DETAIL = format('%s are missing.', -remaining);
  END IF;
  UPDATE clearing.accounts SET balance = balance + amount
    WHERE bank = payee AND bank <> session_user;
  IF NOT FOUND THEN
    RAISE 'cannot pay %', payee USING ERRCODE = 'CL002';
  END IF;
  INSERT INTO clearing.transfers VALUES (session_user, ref, payee, amount);
END $body$;
GRANT EXECUTE ON PROCEDURE clearing.transfer TO alder, birch, cedar, dogwood`

	openAccounts = `INSERT INTO clearing.accounts VALUES
  ('alder', 1000000), ('birch', 1000000), ('cedar', 1000000), ('dogwood', 1000000)`

	totalQuery   = "SELECT sum(balance) AS total FROM clearing.accounts"
	openingTotal = "4000000.00"
)

// clearing is one run of the demo.
type clearing struct {
	story
	transfers int // the number to make under load
	banks     [validators]party
	genesis   []byte
}

// Clearing demonstrates banks that can move money only through a procedure that they own together.
func Clearing(ctx context.Context, o Options) (err error) {
	dir, err := os.MkdirTemp("", "weir-demo-")
	if err != nil {
		return fmt.Errorf("make a directory: %w", err)
	}
	c := &clearing{
		story:     story{Options: o, dir: filepath.Join(dir, "network"), began: time.Now()},
		transfers: 3000,
	}
	defer func() {
		for _, b := range c.banks {
			if b.client != nil {
				b.client.Close()
			}
		}
		if err == nil && o.Keep {
			c.sayConnect(bankNames[0], "TABLE clearing.accounts", "clearing.accounts")
			c.say("The banks' keys are in %s.\n", filepath.Join(c.dir, "keys"))
			return
		}
		err = errors.Join(err, c.cleanUp(dir))
	}()
	ctx, cancel := context.WithTimeout(ctx, 20*readyWait)
	defer cancel()
	return c.tell(ctx, []step{
		{"Four banks start a validator each", c.start},
		{"They agree on accounts that none of them can write, and on a procedure that can", c.agree},
		{"alder pays birch, and proves it without a server", c.payOnce},
		{"What breaks the rules is refused", c.breakRules},
		{"All banks pay at once, to and from one account, and a validator crashes", c.payAll},
		{"The crashed validator catches up", c.catchUp},
		{"All validators have the same app hash", c.compareHashes},
	})
}

func (c *clearing) start(ctx context.Context) (err error) {
	o := testnet.Options{ChainID: "weir-clearing", Homes: c.homes}
	err = c.startValidators(ctx, o, func(i int) string { return ", run by " + bankNames[i] })
	if err != nil {
		return err
	}
	for i, name := range bankNames {
		b, urls := &c.banks[i], c.net.URLs()
		if b.client, err = client.New(slices.Concat(urls[i:], urls[:i])...); err != nil {
			return err
		}
		if b.signer, err = b.client.NewSigner(ctx, b.key, name); err != nil {
			return err
		}
		b.signer.SetCallWork(transferWork)
	}
	c.genesis, err = os.ReadFile(c.net.Genesis())
	return err
}

// transferWork is about twice what a transfer needs. The less it is, the more fit into a block.
const transferWork = 4000

// homes gives each validator its own organisation.
func (c *clearing) homes(n *testnet.Network, appState []byte) error {
	g, err := auth.Parse(appState)
	if err != nil {
		return err
	}
	g.Roles = nil
	for i, name := range bankNames {
		if c.banks[i].key, err = client.HomeKeys(n.Dir).Create(name); err != nil {
			return err
		}
		g.Roles = append(g.Roles, organisation(name, c.banks[i].key, g.Gateways[i]))
	}
	return c.makeHomes(n, g)
}

func (c *clearing) agree(ctx context.Context) error {
	script := createClearing + ";\n" + clearingRules + ";\n" + openAccounts
	c.say("   %s;\n\n", strings.ReplaceAll(script, "\n", "\n   "))
	call := "CALL propose(" + sqlquote.Literal(script) + ")"
	for i, name := range bankNames {
		r, err := c.banks[i].signer.Exec(ctx, call)
		if err == nil {
			err = c.reach(ctx, r.Height)
		}
		if err != nil {
			return err
		}
		c.say("   block %-4d %-8s %s\n", r.Height, name, r.Notices[len(r.Notices)-1].Message)
		call = "CALL vote(1, true)"
	}
	return nil
}

// payOnce submits one request twice, as a program would after a crash.
func (c *clearing) payOnce(ctx context.Context) error {
	alder := c.banks[0]
	request, err := alder.signer.PrepareCall(ctx, "clearing.transfer", "invoice-1", "birch", 250, nil)
	if err != nil {
		return err
	}
	var o *api.Outcome
	for _, attempt := range []string{"submitted", "submitted again, as after a crash"} {
		if o, err = alder.signer.SubmitCall(ctx, request); err != nil {
			return err
		}
		remaining, _ := o.Value("remaining")
		c.say("   %s: applied in block %d, remaining = %s\n", attempt, o.Height, remaining)
	}
	return c.proveCall(ctx, o)
}

// proveCall verifies an outcome with the genesis file alone.
func (c *clearing) proveCall(ctx context.Context, o *api.Outcome) error {
	file, err := c.client.ProveCall(ctx, o)
	if err != nil {
		return err
	}
	proven, err := verdict.VerifyCall(file, verdict.Options{Genesis: c.genesis})
	if err != nil {
		return fmt.Errorf("a valid proof was rejected: %w", err)
	}
	result := "rejected it with " + proven.Outcome.SQLState
	if remaining, ok := proven.Outcome.Value("remaining"); ok {
		result = "applied it, with remaining = " + remaining
	}
	c.say("   a proof of %d bytes, verified offline: %s signed\n     %s\n     and block %d %s\n",
		len(file), proven.Role, proven.SQL, proven.Outcome.Height, result)
	return nil
}

func (c *clearing) breakRules(ctx context.Context) error {
	birch := c.banks[1].signer
	o, err := birch.Call(ctx, "clearing.transfer", "invoice-2", "cedar", 2_000_000, nil)
	if err = c.refused("birch overdraws its account", "CL001", err); err == nil {
		err = c.proveCall(ctx, o)
	}
	if err != nil {
		return err
	}
	for _, try := range []struct{ what, sql string }{
		{"birch raises its balance", "UPDATE clearing.accounts SET balance = 9e9 WHERE bank = 'birch'"},
		{"birch drops the procedure", "DROP PROCEDURE clearing.transfer"},
	} {
		_, err := birch.Exec(ctx, try.sql)
		if err := c.refused(try.what, "42501", err); err != nil {
			return err
		}
	}
	_, err = c.banks[0].signer.Call(ctx, "clearing.transfer", "invoice-1", "birch", 250, nil)
	return c.refused("alder signs a second payment of invoice-1", "23505", err)
}

// refused prints an error, and fails unless that has the given SQLSTATE.
func (d *story) refused(what, state string, err error) error {
	e, ok := errors.AsType[*api.Error](err)
	if !ok || e.SQLState != state {
		return errors.Join(fmt.Errorf("%s, and is not refused with %s", what, state), err)
	}
	d.say("   %s: %s (%s)\n", what, e.Message, state)
	return nil
}

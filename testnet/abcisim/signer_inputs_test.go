package abcisim

import (
	"crypto/ed25519"
	"crypto/sha256"
	"encoding/binary"
	"fmt"
	"strings"
	"testing"
	"time"

	"weir/app/tx"
	"weir/app/writeset"
	weirv1 "weir/proto/weir/v1"
)

const twoOrganisations = "orgs=(alpha, beta)"

// sendBegun sends a statement of a transaction that claims to have begun some time before its
// block, and returns its SQLSTATE, or "ok". input may add numbers for that time.
func (x *Script) sendBegun(ago time.Duration, text string, input func(int64) tx.Numbers) string {
	x.Block(nil)
	step := -x.Snapshot().TimeMicros
	x.Block(nil)
	step += x.Snapshot().TimeMicros
	began, op := x.Snapshot().TimeMicros+step-ago.Microseconds(), tx.StatementOp(text)
	if input != nil {
		tx.Bring(op.GetStatement(), []tx.Numbers{input(began)})
	}
	raw, err := tx.Sign(x.actor.key, x.Domain(), &weirv1.Header{
		Role: x.actor.role, Nonce: x.NextNonce(), ValidUntil: uint64(x.Height() + 10), Quota: 100_000,
		Began: uint64(began), Operations: []*weirv1.Operation{op},
	}, nil)
	if err != nil {
		x.t.Fatal(err)
	}
	if x.Block([][]byte{raw}); x.LastBlock.Txs[0].Rejected != nil {
		return x.LastBlock.Txs[0].Rejected.SQLState
	}
	return "ok"
}

// lag returns how many microseconds the newest time in alpha.times is before the last block.
func (x *Script) lag() string {
	x.SignAs("alpha")
	defer x.SignAs("beta")
	return strings.TrimSpace(x.Query(fmt.Sprintf(
		"SELECT %d - (extract(epoch FROM t) * 1000000)::bigint FROM alpha.times ORDER BY id DESC LIMIT 1",
		x.Snapshot().TimeMicros)))
}

func TestSignerChoosesClock(t *testing.T) {
	const limit = writeset.MaxClockLag * time.Microsecond
	const old = "5000000 5000001 60000000 60000000 60000000 60000000 60000000 ok"
	const fixed = "5000000 0 0 0 0 0 60000000 42501"
	aroundVersion(t, 5, twoOrganisations, old, fixed, func(x *Script) any {
		x.Block(nil)
		x.SignAs("alpha")
		x.MustExec(`CREATE TABLE times (id serial, t timestamptz DEFAULT now());
			CREATE TABLE plain (t timestamptz);
			CREATE PROCEDURE stamp() SECURITY DEFINER LANGUAGE sql
				AS 'INSERT INTO alpha.times (t) VALUES (now())';
			CREATE PROCEDURE clock() SECURITY DEFINER LANGUAGE sql
				AS 'INSERT INTO alpha.times (t) VALUES (clock_timestamp())';
			CREATE VIEW clock AS SELECT now() AS t;
			CREATE FUNCTION copy() RETURNS trigger SECURITY DEFINER LANGUAGE plpgsql
				AS 'BEGIN INSERT INTO alpha.times (t) VALUES (NEW.t); RETURN NEW; END';
			CREATE TRIGGER copy AFTER INSERT ON plain FOR EACH ROW EXECUTE FUNCTION copy();
			CREATE TABLE bids (ends timestamptz); ALTER TABLE bids ENABLE ROW LEVEL SECURITY;
			CREATE POLICY open ON bids WITH CHECK (now() < ends);
			GRANT USAGE ON SCHEMA alpha TO beta; GRANT EXECUTE ON PROCEDURE stamp, clock TO beta;
			GRANT INSERT ON times, plain, bids TO beta; GRANT SELECT ON clock TO beta`)
		x.SignAs("beta")
		var out []string
		for _, c := range []struct {
			ago  time.Duration
			text string
		}{
			{limit, "CALL alpha.stamp()"},
			{limit + time.Microsecond, "CALL alpha.stamp()"},
			{time.Minute, "CALL alpha.clock()"},
			{time.Minute, "INSERT INTO alpha.times DEFAULT VALUES"},
			{time.Minute, "INSERT INTO alpha.plain TABLE alpha.clock"},
			{time.Minute, "DO 'BEGIN CALL alpha.stamp(); END'"},
			{time.Minute, "INSERT INTO alpha.plain VALUES (clock_timestamp())"}, // the signer's own text
		} {
			reading := func(began int64) tx.Numbers { return tx.Input(tx.InputClock, began) }
			if state := x.sendBegun(c.ago, c.text, reading); state != "ok" {
				t.Fatalf("%s: %s", c.text, state)
			}
			out = append(out, x.lag())
		}
		ended := time.UnixMicro(x.Snapshot().TimeMicros).UTC().Format(time.RFC3339)
		late := x.sendBegun(time.Minute, "INSERT INTO alpha.bids VALUES ('"+ended+"')", nil)
		return strings.Join(append(out, late), " ")
	})
}

func TestSignerReusesSequenceValues(t *testing.T) {
	aroundVersion(t, 5, twoOrganisations, "  1 1 1 1\n", "  1 2 3 4\n", func(x *Script) any {
		x.Block(nil)
		x.SignAs("alpha")
		x.MustExec(`CREATE SEQUENCE q; CREATE TABLE tickets (n bigint DEFAULT nextval('q'), who text);
			CREATE PROCEDURE lent() SECURITY DEFINER LANGUAGE sql
				AS $$INSERT INTO alpha.tickets (who) VALUES ('')$$;
			CREATE PROCEDURE invoked() LANGUAGE sql AS $$INSERT INTO alpha.tickets (who) VALUES ('')$$;
			GRANT USAGE ON SCHEMA alpha TO beta; GRANT EXECUTE ON PROCEDURE lent, invoked TO beta;
			GRANT USAGE ON q TO beta; GRANT INSERT (who) ON tickets TO beta; CALL lent()`)
		id := x.Snapshot().Catalog.Find("alpha.q").ID
		used := tx.Numbers{Sequence: id, Epoch: 1, First: 1, Count: 1}
		x.SignAs("beta")
		for _, text := range []string{
			"CALL alpha.lent()", "CALL alpha.invoked()", "INSERT INTO alpha.tickets (who) VALUES ('')",
		} {
			x.sendWithNumbers(text, used)
		}
		x.SignAs("alpha")
		return x.Query("SELECT string_agg(n::text, ' ' ORDER BY n) FROM alpha.tickets")
	})
}

// A role that reads no blocks signs its own transactions, and tries to compute the values that they
// write, with a salt of its choice and without one.
func TestRandomValuesAreSecret(t *testing.T) {
	aroundVersion(t, 5, twoOrganisations, "[1 1 1 1 1]", "[1 0 0 0 0]", func(x *Script) any {
		x.Block(nil)
		x.SignAs("alpha")
		x.MustExec(x.ExpandKeys(`CREATE ROLE clerk; CALL add_key('clerk', '<admin clerk>', '*');
			CREATE TABLE shown (who text, token uuid DEFAULT gen_random_uuid());
			CREATE TABLE reset (who text, token uuid DEFAULT gen_random_uuid());
			REVOKE SELECT ON reset FROM PUBLIC; CREATE VIEW tokens AS TABLE shown UNION ALL TABLE reset;
			CREATE PROCEDURE request() SECURITY DEFINER LANGUAGE sql
				AS $$INSERT INTO alpha.shown (who) VALUES ('')$$;
			GRANT USAGE ON SCHEMA alpha TO clerk; GRANT EXECUTE ON PROCEDURE request TO clerk;
			GRANT SELECT, INSERT ON shown TO clerk; GRANT INSERT (who) ON reset TO clerk`))
		salt := []tx.Numbers{tx.Input(tx.InputSalt, 7)}
		var found []string
		for _, c := range []struct {
			text string
			salt []tx.Numbers
		}{
			{"INSERT INTO alpha.shown (who) VALUES ('')", salt}, // as its session has shown it
			{"INSERT INTO alpha.shown (who) VALUES ('')", nil},
			{"INSERT INTO alpha.reset (who) VALUES ('')", salt},
			{"CALL alpha.request()", salt},
			{"CALL alpha.request()", nil},
		} {
			x.SignAs("clerk")
			if out := x.sendWithNumbers(c.text, c.salt...); strings.Contains(out, "ERROR") {
				t.Fatalf("%s: %s", c.text, out)
			}
			seed := writeset.SeedOf([32]byte(x.actor.key.Public().(ed25519.PublicKey)), x.world.nonce)
			x.SignAs("alpha")
			found = append(found, strings.TrimSpace(x.Query(fmt.Sprintf(
				"SELECT count(*) FROM alpha.tokens WHERE left(token::text, 8) IN ('%s', '%s')",
				firstRandom(seed), firstRandom(writeset.AppendSalt(seed, salt[0]))))))
		}
		return found
	})
}

// firstRandom returns the first digits of the first UUID that a seed gives.
func firstRandom(seed []byte) string {
	sum := sha256.Sum256(binary.BigEndian.AppendUint64(seed[:len(seed):len(seed)], 1))
	return fmt.Sprintf("%x", sum[:4])
}

package demo

import (
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"strconv"
	"strings"
	"sync"
	"time"

	"weir/app/auth"
	"weir/client"
	"weir/client/api"
	"weir/internal/sqlquote"
	"weir/testnet"
)

// operators are the competitors, in the order of their validators.
var operators = [validators]string{"atlas", "boreal", "cobalt", "dune"}

// pairs has the indexes of all two operators.
var pairs = [][2]int{{0, 1}, {0, 2}, {0, 3}, {1, 2}, {1, 3}, {2, 3}}

func pairName(p [2]int) string { return operators[p[0]] + "_" + operators[p[1]] }

// roaming is one run of the demo.
type roaming struct {
	story
	admins [validators]*client.Key
}

// Roaming demonstrates competitors that bill each other in private databases, and publish only
// their net positions.
func Roaming(ctx context.Context, o Options) (err error) {
	dir, err := os.MkdirTemp("", "weir-demo-")
	if err != nil {
		return fmt.Errorf("make a directory: %w", err)
	}
	r := &roaming{story: story{Options: o, dir: filepath.Join(dir, "network"), began: time.Now()}}
	defer func() {
		if err == nil && o.Keep {
			r.say("\nThe network is running, without the node of boreal:\n"+
				"  psql -h 127.0.0.1 -p %d -U atlas atlas_cobalt\n  weir testnet down --dir %s --remove\n",
				r.net.Nodes[0].Ports.PG, r.dir)
			return
		}
		err = errors.Join(err, r.cleanUp(dir))
	}()
	ctx, cancel := context.WithTimeout(ctx, 10*readyWait)
	defer cancel()
	return r.tell(ctx, []step{
		{"Four mobile operators start a validator each", r.start},
		{"Each pair matches both sides' records in a private database, and closes January", r.bill},
		{"Each operator links its bills into a database of its own, and publishes the net", r.publish},
		{"The network proves that the positions sum to zero", r.proveSum},
		{"A competitor cannot read a tariff", r.pry},
		{"boreal stops, and atlas goes on", r.stopPartner},
	})
}

func (r *roaming) start(ctx context.Context) error {
	o := testnet.Options{ChainID: "weir-roaming", Homes: r.homes}
	return r.startValidators(ctx, o, func(i int) string { return ", run by " + operators[i] })
}

// homes gives each validator its own organisation.
func (r *roaming) homes(n *testnet.Network, appState []byte) error {
	g, err := auth.Parse(appState)
	if err != nil {
		return err
	}
	g.Roles = nil
	for i, name := range operators {
		if r.admins[i], err = client.HomeKeys(n.Dir).Create(name); err != nil {
			return err
		}
		g.Roles = append(g.Roles, organisation(name, r.admins[i], g.Gateways[i]))
	}
	return r.makeHomes(n, g)
}

// connect returns a client of an operator's own node. The empty database is the shared one.
func (r *roaming) connect(who int, database string) (*client.Client, error) {
	if database == "" {
		return client.New(r.net.Nodes[who].HTTP())
	}
	return client.New(r.net.Nodes[who].HTTP() + api.PathDatabases + database)
}

// exec signs statements with an operator's key, each in a transaction of its own.
func (r *roaming) exec(ctx context.Context, who int, database string, statements ...string) error {
	c, err := r.connect(who, database)
	if err != nil {
		return err
	}
	defer c.Close()
	signer, err := c.NewSigner(ctx, r.admins[who], operators[who])
	for isUnavailable(err) && ctx.Err() == nil {
		time.Sleep(50 * time.Millisecond)
		signer, err = c.NewSigner(ctx, r.admins[who], operators[who])
	}
	if err != nil {
		return err
	}
	for _, text := range statements {
		if _, err := signer.Exec(ctx, strings.ReplaceAll(text, "{own}", operators[who])); err != nil {
			return fmt.Errorf("%s runs %.40q: %w", operators[who], text, err)
		}
	}
	return nil
}

// isUnavailable reports whether a database is starting, or a link has not imported its rows yet.
func isUnavailable(err error) bool {
	e, ok := errors.AsType[*api.Error](err)
	return ok && e.SQLState == "57P03"
}

// await repeats a query until it returns a row.
func (r *roaming) await(ctx context.Context, who int, database, query string) (*api.Result, error) {
	c, err := r.connect(who, database)
	if err != nil {
		return nil, err
	}
	defer c.Close()
	for ; ; time.Sleep(50 * time.Millisecond) {
		res, err := c.Query(ctx, query)
		if err == nil && len(res.Rows) > 0 || err != nil && !isUnavailable(err) {
			return res, err
		}
	}
}

func (r *roaming) show(ctx context.Context, who int, database, query string) error {
	res, err := r.await(ctx, who, database, query)
	if err == nil {
		r.table(res)
	}
	return err
}

// together runs n tasks at once.
func together(n int, task func(i int) error) error {
	var tasks sync.WaitGroup
	errs := make([]error, n)
	for i := range n {
		tasks.Go(func() { errs[i] = task(i) })
	}
	tasks.Wait()
	return errors.Join(errs...)
}

func (r *roaming) bill(ctx context.Context) error {
	if err := together(len(pairs), func(i int) error { return r.billPair(ctx, i) }); err != nil {
		return err
	}
	r.say("   %d databases, each with its own tariff. Of 1,000 sessions in %s, these match:\n",
		len(pairs), pairName(pairs[0]))
	return r.show(ctx, 0, pairName(pairs[0]), "TABLE billing.bills_closed ORDER BY payer")
}

func (r *roaming) billPair(ctx context.Context, i int) error {
	p, database := pairs[i], pairName(pairs[i])
	fill := strings.NewReplacer("{a}", operators[p[0]], "{b}", operators[p[1]],
		"{gap}", strconv.Itoa(37+11*i)).Replace
	err := together(len(p), func(side int) error {
		err := r.exec(ctx, p[side], "", fill("CREATE DATABASE {a}_{b} MEMBERS '{a}, {b}'"))
		if err != nil {
			return err
		}
		return r.exec(ctx, p[side], database, createUsage, fill(loadUsage))
	})
	for n, arguments := range []string{
		sqlquote.Literal(fill(agreeOnTariff)), sqlquote.Literal(closeJanuary) + ", role => 'billing'",
	} {
		if err == nil {
			err = r.exec(ctx, p[0], database, "CALL propose("+arguments+")")
		}
		if err == nil {
			err = r.exec(ctx, p[1], database, fmt.Sprintf("CALL vote(%d, true)", n+1))
		}
	}
	return err
}

func (r *roaming) publish(ctx context.Context) error {
	err := together(len(operators), func(who int) error { return r.publishOne(ctx, who) })
	if err != nil {
		return err
	}
	r.say("   "+createDatabaseServer+"\n", "atlas_books")
	r.say("   All that the shared database has:\n")
	return r.show(ctx, 0, "", "SELECT * FROM "+allPositions+" ORDER BY network")
}

func (r *roaming) publishOne(ctx context.Context, who int) error {
	var names, statements []string
	for _, p := range pairs {
		if p[0] == who || p[1] == who {
			names = append(names, pairName(p))
			statements = append(statements, fmt.Sprintf(createDatabaseServer, pairName(p)))
		}
	}
	books := operators[who] + "_books"
	link := strings.ReplaceAll(linkBills, "{pairs}", strings.Join(names, ", "))
	if err := r.exec(ctx, who, "", "CREATE DATABASE "+books); err != nil {
		return err
	}
	if err := r.exec(ctx, who, books, append(statements, link, createNet)...); err != nil {
		return err
	}
	err := r.exec(ctx, who, "", fmt.Sprintf(createDatabaseServer, books), publishNet,
		"GRANT SELECT ON net TO PUBLIC")
	if err == nil {
		_, err = r.await(ctx, who, "", "TABLE "+operators[who]+".net")
	}
	if err != nil {
		return err
	}
	st, err := r.net.WaitReady(ctx, who)
	if err != nil {
		return err
	}
	return r.reach(ctx, st.Height)
}

func (r *roaming) proveSum(ctx context.Context) error {
	file, err := r.client.Prove(ctx, "SELECT count(*), sum(eur) FROM "+allPositions)
	genesis, readErr := os.ReadFile(r.net.Genesis())
	if err := errors.Join(err, readErr); err != nil {
		return err
	}
	v, err := r.Verify(file, genesis)
	if err != nil {
		return fmt.Errorf("a valid proof was rejected: %w", err)
	}
	count, sum := *v.Answer.Rows[0][0], *v.Answer.Rows[0][1]
	if count != strconv.Itoa(len(operators)) || sum != "0.00" {
		return fmt.Errorf("%s positions sum to %s", count, sum)
	}
	r.say("   verified with the genesis file alone: %s positions, sum %s\n", count, sum)
	return nil
}

// pry has cobalt ask its own node, directly and through a link.
func (r *roaming) pry(ctx context.Context) error {
	const cobalt, database = 2, "atlas_boreal"
	_, err := r.await(ctx, cobalt, database, "TABLE billing.tariff")
	if err := r.refused("cobalt queries it", "42501", err); err != nil {
		return err
	}
	if err := r.exec(ctx, cobalt, "cobalt_books", fmt.Sprintf(createDatabaseServer, database),
		"CREATE TABLE loot (network text, payer text, eur_per_mb numeric(8,4)) "+
			"FROM NETWORK atlas_boreal TABLE billing.tariff"); err != nil {
		return err
	}
	res, err := r.await(ctx, cobalt, "cobalt_books",
		"SELECT relay_error FROM weir_links WHERE name = 'loot' AND relay_error IS NOT NULL")
	if err == nil {
		r.say("   cobalt links it: %s\n", *res.Rows[0][0])
	}
	return err
}

func (r *roaming) stopPartner(ctx context.Context) error {
	const atlas, boreal, database = 0, 1, "atlas_boreal"
	if err := r.net.Kill(boreal); err != nil {
		return err
	}
	err := r.exec(ctx, atlas, database,
		"INSERT INTO usage VALUES (1001, '2027-02-01', 'boreal', 'atlas', 250)")
	if err != nil {
		return err
	}
	res, err := r.await(ctx, atlas, database, "SELECT count(*) FROM atlas.usage")
	if err != nil {
		return err
	}
	r.say("   atlas records a session of February, and reads %s sessions\n", *res.Rows[0][0])
	res, err = r.await(ctx, atlas, "atlas_books", "SELECT eur FROM bills WHERE payer = 'boreal'")
	if err == nil {
		r.say("   its books still have what boreal owes for January: %s\n", *res.Rows[0][0])
	}
	return err
}

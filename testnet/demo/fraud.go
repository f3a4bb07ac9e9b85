package demo

import (
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"strconv"
	"time"

	"weir/client"
	"weir/client/api"
	"weir/internal/term"
	"weir/node/setup"
	"weir/testnet"
)

const (
	scannerRole = "scanners"
	// labelledSites is the number of sites that are known before the model exists. The others
	// arrive in waves of waveSites.
	labelledSites = 1000
	waveSites     = 50

	trainingWait = 2 * time.Minute
	pollInterval = 50 * time.Millisecond
)

// Fraud demonstrates a model that the validators train and run on signed events, and a proof of
// one score that names the model and those events.
func Fraud(ctx context.Context, o Options) (err error) {
	dir, err := os.MkdirTemp("", "weir-demo-")
	if err != nil {
		return fmt.Errorf("make a directory: %w", err)
	}
	f := &fraud{story: story{Options: o, dir: filepath.Join(dir, "network"), began: time.Now()}}
	defer func() {
		if err == nil && o.Keep {
			f.sayConnect(setup.OwnerRole, riskiestSites, "scores")
			f.say("The proof of the score is in the network's directory:\n"+
				"  weir verify %s --trust %s --model %s\n", f.proofPath(), f.net.Genesis(), f.version)
			return
		}
		err = errors.Join(err, f.cleanUp(dir))
	}()
	return f.tell(ctx, []step{
		{"Start four validators", f.start},
		{"Create a stream of checks on websites, and a view of their features", f.declare},
		{"Three scanners sign their checks of 1,000 labelled sites", f.loadHistory},
		{"The validators train a model on 800 sites, and test it on the other 200", f.train},
		{"A view scores 250 new sites as their checks arrive", f.scoreLive},
		{"All validators have the same app hash, and so the same model and scores", f.compareHashes},
		{"Explain the highest score", f.explain},
		{"Prove that score down to the signed checks, and verify it without a server", f.proveScore},
		{"Refuse proofs with another model", f.refuseOtherModel},
	})
}

// fraud is one run of the example. The story's keys are those of the scanners.
type fraud struct {
	story
	sites   *sites
	owner   *client.Signer
	genesis []byte
	version string // of the model fraud
	site    string // whose score is proven
	proof   []byte
}

// start creates and starts a network that admits the scanners.
func (f *fraud) start(ctx context.Context) error {
	var members []setup.Member
	for _, s := range scanners {
		k, err := client.GenerateKey(s.name)
		if err != nil {
			return err
		}
		f.keys = append(f.keys, k)
		members = append(members, setup.Member{Role: scannerRole, Key: k, Writers: []string{s.name}})
	}
	o := testnet.Options{ChainID: "weir-fraud", Members: members, Homes: f.Homes}
	if err := f.startValidators(ctx, o, func(int) string { return "" }); err != nil {
		return err
	}
	key, err := client.HomeKeys(f.dir).Load(setup.OwnerRole)
	if err != nil {
		return err
	}
	if f.genesis, err = os.ReadFile(f.net.Genesis()); err != nil {
		return fmt.Errorf("read the genesis file: %w", err)
	}
	f.owner, err = f.client.NewSigner(ctx, key, setup.OwnerRole)
	return err
}

func (f *fraud) declare(ctx context.Context) error {
	return f.exec(ctx, createChecks, "GRANT INSERT ON checks TO "+scannerRole, createLabels,
		createFeatures)
}

// exec runs statements as one transaction.
func (f *fraud) exec(ctx context.Context, statements ...string) error {
	r, err := f.owner.ExecAll(ctx, statements)
	if err != nil {
		return fmt.Errorf("%s: %w", headline(statements[0]), err)
	}
	for _, s := range statements {
		f.say("   block %-4d %s\n", r.Height, headline(s))
	}
	return f.reach(ctx, r.Height)
}

// show prints a query and its result.
func (f *fraud) show(ctx context.Context, title, sql string) (*api.Result, error) {
	res, err := f.client.Query(ctx, sql)
	if err != nil {
		return nil, fmt.Errorf("%s: %w", title, err)
	}
	if len(res.Rows) == 0 {
		return nil, fmt.Errorf("%s: no rows", title)
	}
	f.say("   %s\n", title)
	f.table(res)
	return res, nil
}

func (f *fraud) train(ctx context.Context) (err error) {
	if f.version, err = f.trainModel(ctx, "fraud", createModel); err != nil {
		return err
	}
	_, err = f.show(ctx, "ML_EVALUATE on the held-out sites:", evaluateModel)
	return err
}

// trainModel creates a model, draws the progress of its training, and returns its version.
func (f *fraud) trainModel(ctx context.Context, name, create string) (version string, err error) {
	if err := f.exec(ctx, create); err != nil {
		return "", err
	}
	var bar *term.Progress
	var height int64
	err = poll(ctx, func() (bool, error) {
		res, err := f.client.Query(ctx, "SELECT state, passes, max_passes, coalesce(version, error, '') "+
			"FROM weir_models WHERE name = '"+name+"'")
		if err != nil || len(res.Rows) == 0 {
			return false, err
		}
		row := res.Rows[0]
		if bar == nil && *row[0] == "training" {
			bar = term.NewProgress(f.Out, "passes", number(row[2]))
		}
		if bar != nil {
			bar.Add(max(number(row[1]), bar.Done()) - bar.Done())
		}
		if *row[0] == "failed" {
			return false, fmt.Errorf("training has failed: %s", *row[3])
		}
		version, height = *row[3], res.Height
		return *row[0] == "ready", nil
	})
	if bar != nil {
		bar.Finish()
	}
	if err != nil {
		return "", err
	}
	f.say("   model %s is ready at block %d, with version %s\n", name, height, version)
	return version, f.reach(ctx, height)
}

// createView creates a materialized view, and waits until its backfill has finished.
func (f *fraud) createView(ctx context.Context, name, create string) error {
	if err := f.exec(ctx, create); err != nil {
		return err
	}
	return poll(ctx, func() (bool, error) {
		res, err := f.client.Query(ctx, "SELECT count(*) FROM "+name)
		if e, ok := errors.AsType[*api.Error](err); ok && e.SQLState == "55000" {
			return false, nil
		} else if err != nil {
			return false, err
		}
		return true, f.reach(ctx, res.Height)
	})
}

// scoreLive sends the remaining sites, and reads their scores after each wave.
func (f *fraud) scoreLive(ctx context.Context) error {
	if err := f.createView(ctx, "scores", createScores); err != nil {
		return err
	}
	for from := labelledSites; from < len(f.sites.rows); from += waveSites {
		to := min(from+waveSites, len(f.sites.rows))
		if _, err := f.scan(ctx, to); err != nil {
			return err
		}
		res, err := f.client.Query(ctx, fmt.Sprintf(
			"SELECT count(*), count(*) FILTER (WHERE risk > 0.5) FROM scores WHERE site >= %d", from))
		if err != nil {
			return err
		}
		if scored := number(res.Rows[0][0]); scored != uint64(to-from) {
			return fmt.Errorf("%d of %d new sites have a score", scored, to-from)
		}
		f.say("   block %-4d sites %d to %d are scored, %d of them as phishing\n", res.Height, from,
			to-1, number(res.Rows[0][1]))
	}
	return nil
}

func (f *fraud) explain(ctx context.Context) error {
	res, err := f.show(ctx, riskiestSites, riskiestSites)
	if err != nil {
		return err
	}
	f.site = *res.Rows[0][0]
	_, err = f.show(ctx, "predict_why for site "+f.site+":", fmt.Sprintf(explainScore, f.site))
	return err
}

// poll calls done until it returns true or an error.
func poll(ctx context.Context, done func() (bool, error)) error {
	ctx, cancel := context.WithTimeout(ctx, trainingWait)
	defer cancel()
	for {
		if ok, err := done(); ok || err != nil {
			return err
		}
		select {
		case <-ctx.Done():
			return context.Cause(ctx)
		case <-time.After(pollInterval):
		}
	}
}

// number returns a count from a result, or 0 for NULL.
func number(text *string) uint64 {
	if text == nil {
		return 0
	}
	n, _ := strconv.ParseUint(*text, 10, 64)
	return n
}

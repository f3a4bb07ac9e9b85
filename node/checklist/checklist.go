package checklist

import (
	"context"
	"errors"
	"fmt"
	"io/fs"
	"slices"
	"strings"
	"time"

	"weir/client/keys"
	"weir/node/authn"
	"weir/node/backup"
	"weir/node/config"
	"weir/node/headerlog"
	"weir/node/maintenance"
	"weir/node/oidc"
	"weir/node/setup"
)

const (
	serviceWait       = 30 * time.Second // for the OpenID provider or the backups' storage
	backupDuration    = 10 * time.Minute // allowed in addition to two intervals
	maxCosignatureAge = 10 * time.Minute
)

// checker holds the inputs of the checks. Each returns what it found, or an error with the remedy.
type checker struct {
	ctx    context.Context
	home   string
	config config.Config
}

var checks = []struct {
	name string
	run  func(*checker) (string, error)
}{
	{"validator key", (*checker).validatorKey},
	{"other keys", (*checker).otherKeys},
	{"logins", (*checker).logins},
	{"single sign-on", (*checker).singleSignOn},
	{"certificates", (*checker).certificates},
	{"audit log", (*checker).auditLog},
	{"backups", (*checker).backups},
	{"metrics", (*checker).metrics},
	{"witnesses", (*checker).witnesses},
}

// Examine returns one finding for each item of the checklist that a home can show.
func Examine(ctx context.Context, home string) (out []maintenance.Finding) {
	c, err := config.Load(home)
	if err != nil {
		return []maintenance.Finding{{Name: "checklist", Detail: "not checked: weir.toml is not usable"}}
	}
	for _, check := range checks {
		ctx, cancel := context.WithTimeout(ctx, serviceWait)
		detail, err := check.run(&checker{ctx, home, c})
		if cancel(); err != nil {
			detail = err.Error()
		}
		out = append(out, maintenance.Finding{Name: check.name, OK: err == nil, Detail: detail})
	}
	return out
}

func (c *checker) validatorKey() (string, error) {
	k, err := setup.DescribeValidatorKey(c.home)
	switch {
	case err != nil:
	case k.Protection == keys.Plain:
		err = errors.New("it is a plain file: run weir validator signer or weir keys encrypt --validator")
	case k.Open:
		err = errors.New("anyone may connect as its signer: name one with weir validator signer")
	case !k.CanProve:
		err = errors.New("the validator could not be reinstated without " + setup.ProofFile +
			": run weir validator prove")
	}
	return string(k.Protection), err
}

func (c *checker) otherKeys() (string, error) {
	all, err := keys.HomeKeys(c.home).DescribeAll()
	if err != nil {
		return "", err
	}
	var problems []string
	for _, k := range all {
		switch {
		case k.Name == setup.AdminKey && (k.Protection == keys.Plain || k.Protection == keys.Encrypted):
			problems = append(problems, "the admin key is on the node: move it to offline storage")
		case k.Protection == keys.Plain:
			problems = append(problems, k.Name+" is a plain file: run weir keys encrypt")
		}
	}
	return "none is a plain file", join(problems)
}

func (c *checker) logins() (string, error) {
	switch a := c.config.Access; {
	case c.config.TrustsLocal():
		return "", errors.New("local clients need no credentials: set trust_local = false under [access]")
	case a != nil && a.OpenRPC:
		return "", errors.New("all transactions can be read at CometBFT's RPC: set open_rpc = false")
	}
	return "all clients need credentials", nil
}

func (c *checker) singleSignOn() (string, error) {
	if c.config.OIDC.Issuer == "" {
		return "not used", nil
	}
	p, err := oidc.New(c.home, c.config.OIDC)
	if err == nil {
		err = p.Refresh(c.ctx)
	}
	return c.config.OIDC.Issuer + " serves its keys", err
}

func (c *checker) certificates() (string, error) {
	if !c.config.Encrypted() {
		return "", errors.New("clients connect without TLS: set cert and key under [tls]")
	}
	all, err := authn.Certificates(c.home, *c.config.TLS)
	if err != nil {
		return "", err
	}
	var problems []string
	for _, cert := range all {
		if cert.Expiring {
			problems = append(problems, fmt.Sprintf("the %s certificate %q ends on %s: see weir tls",
				cert.Use, cert.Name, cert.Expires.Format(time.DateOnly)))
		}
	}
	return "none expires soon", join(problems)
}

func (c *checker) auditLog() (string, error) {
	if c.config.Audit.File == "" {
		return "", errors.New("it is switched off: set file under [audit]")
	}
	return c.config.Audit.File, nil
}

func (c *checker) backups() (string, error) {
	b := c.config.Backup
	if b.To == "" {
		return "", errors.New("none is scheduled: set to and identity under [backup]")
	}
	all, err := backup.ListOwn(c.ctx, backup.Source{
		Location: config.Resolve(c.home, b.To), Identity: config.Resolve(c.home, b.Identity),
	}, c.home)
	if err != nil {
		return "", err
	}
	last := slices.MaxFunc(all, func(a, b backup.Info) int { return a.Time.Compare(b.Time) })
	detail := "the newest is from " + last.Time.UTC().Format(time.RFC3339)
	switch {
	case overdue(time.Since(last.Time), time.Duration(b.Interval)):
		err = fmt.Errorf("%s, so two have been missed: run weir backup to see why", detail)
	case all[len(all)-1].PredatesErasure:
		err = fmt.Errorf("%s, before an ERASE: run weir backup", detail)
	}
	return detail, err
}

func overdue(age, interval time.Duration) bool { return age > 2*interval+backupDuration }

func (c *checker) metrics() (string, error) {
	if c.config.Listen.Metrics == "" {
		return "", errors.New("no alert can fire: set metrics under [listen]")
	}
	return c.config.Listen.Metrics, nil
}

func (c *checker) witnesses() (string, error) {
	policy, checkpoint, err := headerlog.LastCosigned(c.home)
	if policy == nil && errors.Is(err, fs.ErrNotExist) {
		return "not used", nil
	}
	if err != nil {
		return "", err
	}
	seen := map[string]time.Time{}
	for _, s := range checkpoint.Cosignatures {
		seen[s.Witness] = s.Time
	}
	var problems []string
	for _, w := range policy.Witnesses {
		if time.Since(seen[w.Name]) > maxCosignatureAge {
			problems = append(problems, w.Name+" has no current cosignature: see the node's log")
		}
	}
	return fmt.Sprintf("all have cosigned height %d", policy.Origin.First+checkpoint.N-1),
		join(problems)
}

// join returns one line with all problems, or nil if there is none.
func join(problems []string) error {
	if len(problems) == 0 {
		return nil
	}
	return errors.New(strings.Join(problems, "; "))
}

package node

import (
	"context"
	"crypto/tls"
	"fmt"
	"net/http"
	"slices"

	"weir/app"
	"weir/app/registry"
	"weir/client/api"
	"weir/client/verify/comet"
	"weir/node/authn"
	"weir/node/httpapi"
)

// membership returns the handler of api.PathMembership. It needs no credentials, because a client
// must not show any before it has the answer.
func (d *databases) membership(served *tls.Config) http.Handler {
	opts := &d.shared.opts
	answer := func(w http.ResponseWriter, r *http.Request) (err error) {
		defer app.Recover(&err)
		name, address := r.PathValue("name"), r.URL.Query().Get("address")
		org := d.ownMember(name)
		if _, err := d.admit(name, org); err != nil || address == "" {
			return err
		}
		if !authn.OwnAddress(address, r, opts.Names, served) {
			return &api.Error{
				Status: http.StatusMisdirectedRequest, SQLState: "08004",
				Message: fmt.Sprintf("the node does not know %q as its own address", address),
				Hint:    "If it is, add it to names under [listen] in the node's weir.toml.",
			}
		}
		m, err := d.proveMembership(r.Context(), name, org, address)
		if err != nil {
			return err
		}
		w.Header().Set("Content-Type", "application/octet-stream")
		w.Header().Set("Cache-Control", "no-store")
		_, _ = w.Write(m.Append(nil)) // a client that has gone needs no error
		return nil
	}
	return httpapi.New(d.shared.backend(), httpapi.Options{
		Log: opts.Log, Origins: opts.Origins, Routes: []httpapi.Route{
			{Pattern: "GET " + api.PathDatabases + "{name}" + api.PathMembership, Handle: answer},
		},
	})
}

// ownMember returns an organisation in a database for which this node acts, or "".
func (d *databases) ownMember(name string) string {
	var def *registry.Database
	if d.exists(name) {
		def = d.registry().Database(name)
	}
	if def != nil {
		if i := slices.IndexFunc(def.All(), d.ActsFor); i >= 0 {
			return def.All()[i]
		}
	}
	return ""
}

// proveMembership signs an address of this node. It wakes the network, so that the certificate is
// recent, but not the database.
func (d *databases) proveMembership(
	ctx context.Context, name, org, address string,
) (*comet.Membership, error) {
	ctx, cancel := context.WithTimeout(ctx, openingWait)
	defer cancel()
	d.shared.wake(ctx)
	for {
		newest := d.Snapshot().Height()
		c, err := d.shared.prover().CertifyMembers(name)
		if err != nil {
			return nil, err
		}
		if c != nil {
			return d.signAddress(c, org, address)
		}
		if d.shared.hub.Reach(ctx, newest+1) != nil {
			return nil, unavailable(name, "is starting", "Try again.")
		}
	}
}

func (d *databases) signAddress(
	c *comet.Certificate, org, address string,
) (*comet.Membership, error) {
	if member := c.Database.Member(org); member != nil {
		if id := d.keys.Find(org, member.Signer); id != nil {
			signature := id.SignAddress(c.Database.Hash, address)
			return &comet.Membership{Certificate: *c, Org: org, Signature: signature}, nil
		}
	}
	return nil, unavailable(c.Database.Name, "has no current key on this node", "See the node's log.")
}

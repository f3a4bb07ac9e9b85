package setup

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"net"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"strings"

	"weir/app/auth"
	"weir/consensus"
	"weir/node/authn"
	"weir/node/config"
	"weir/node/home"
)

// AdminKey is the name of the admin key in a home, with which an organisation votes and changes
// keys. The node does not need it to run.
const AdminKey = "admin"

// NewOrganisation creates a home with all the keys of an organisation, and returns the public
// information that the other organisations need. address is where they reach the node, which
// listens on its port.
func NewOrganisation(dir, name, node, address string) (*Organisation, error) {
	return new(KeyOptions).NewOrganisation(context.Background(), dir, name, node, address)
}

// NewOrganisation is the function of that name, with keys that are protected as k says.
func (k *KeyOptions) NewOrganisation(
	ctx context.Context, dir, name, node, address string,
) (o *Organisation, err error) {
	if err = checkName("an organisation", name); err == nil {
		err = checkName("a node", node)
	}
	if err = errors.Join(err, checkAddress(address)); err != nil {
		return nil, err
	}
	if list, _ := os.ReadDir(dir); len(list) > 0 {
		return nil, fmt.Errorf("%s is not empty: a new organisation needs a home of its own", dir)
	}
	defer func() {
		if err != nil { // so that the command can be retried
			err = errors.Join(err, os.RemoveAll(dir))
		}
	}()
	host, port, _ := net.SplitHostPort(address)
	number, _ := strconv.Atoi(port) // validated by checkAddress
	made, err := consensus.Prepare(consensus.InitOptions{
		Home: dir, Profile: consensus.Production, Port: number, Name: node,
	})
	if err != nil {
		return nil, err
	}
	o = &Organisation{Format: format, Name: name, Node: node, NodeID: made.NodeID, Address: address}
	// The organisation's name is usually that of the Service for clients in Kubernetes.
	cert, err := authn.MakeCertificate(dir, host, append([]string{name}, k.TLSNames...)...)
	if err != nil {
		return nil, err
	}
	o.Certificate = string(cert)
	if err := configure(dir, node); err != nil {
		return nil, err
	}
	return o, k.install(ctx, dir, o)
}

// configure writes weir.toml so that the other members can reach the HTTP API over TLS.
func configure(dir, node string) error {
	c := config.Default()
	c.Name = node
	c.Listen.HTTP = net.JoinHostPort("0.0.0.0", strconv.Itoa(config.PortHTTP))
	c.TLS = &config.TLS{Cert: authn.CertFile, Key: authn.KeyFile}
	c.Access = &config.Access{Reviewed: true}
	return c.Write(dir)
}

// OwnerOf returns the organisation whose file describes the node of a home.
func (n *Network) OwnerOf(dir string) (*Organisation, error) {
	id, err := consensus.CheckNodeKey(dir)
	if err != nil {
		return nil, fmt.Errorf("%s is not the home of an organisation, which weir org new creates: %w",
			dir, err)
	}
	for _, o := range n.Organisations {
		if o.NodeID == id {
			return o, nil
		}
	}
	return nil, fmt.Errorf("%s belongs to none of the organisations: node %s is in no file", dir, id)
}

// InstallGenesis writes the genesis file and the peers to the home of one of the organisations, and
// returns that organisation.
func (n *Network) InstallGenesis(dir string) (*Organisation, error) {
	own, err := n.OwnerOf(dir)
	if err != nil {
		return nil, err
	}
	var others []string
	for _, o := range n.Organisations {
		if o != own {
			others = append(others, o.Peer())
		}
	}
	return own, consensus.SetGenesis(dir, n.Genesis, others)
}

// Install is InstallGenesis, and makes the home trust exactly the organisations' certificates.
func (n *Network) Install(dir string) (*Organisation, error) {
	own, err := n.InstallGenesis(dir)
	if err != nil {
		return nil, err
	}
	var certs []string
	for _, o := range n.Organisations {
		certs = append(certs, o.Certificate)
	}
	err = os.WriteFile(filepath.Join(dir, authn.MembersFile),
		[]byte(strings.Join(certs, "")), 0o644)
	if err != nil {
		return nil, fmt.Errorf("store the members' certificates: %w", err)
	}
	return own, nil
}

// Owner returns the organisation to which a home's node belongs, or "" if the home was not set up
// by Install.
func Owner(dir string) string {
	return governor(dir, func(r *auth.Role, node string) bool {
		return slices.Contains(r.Gateways, node)
	})
}

// DefaultRole returns the role that commands use at a home's node: its Owner, or else OwnerRole if
// the network began with that. It is "" for any other home.
func DefaultRole(dir string) string {
	return cmp.Or(Owner(dir),
		governor(dir, func(r *auth.Role, _ string) bool { return r.Name == OwnerRole }))
}

// governor returns the first organisation in a home's genesis file that match accepts, or "".
func governor(dir string, match func(r *auth.Role, node string) bool) string {
	c, err := config.Load(dir)
	if err != nil {
		return ""
	}
	g, err := home.ReadGenesis(dir)
	if err != nil {
		return ""
	}
	state, err := auth.Parse(g.AppState)
	if err != nil {
		return ""
	}
	for i := range state.Roles {
		if r := &state.Roles[i]; r.Governs() && match(r, c.Name) {
			return r.Name
		}
	}
	return ""
}

package testnet

import (
	"cmp"
	"errors"
	"fmt"
	"io/fs"
	"net"
	"os"
	"path/filepath"
	"strings"

	"weir/internal/atomicfile"
)

// OpenSingle opens the single-node network in a directory, creating it if necessary, and returns
// its ports. pg and http are the requested ports, or 0 for any. A new network uses free ports if
// the default ones are taken, so that several networks can run at once.
func OpenSingle(o Options, pg, http int) (Ports, error) {
	if _, err := os.Stat(o.Dir); errors.Is(err, fs.ErrNotExist) {
		usual := DefaultPorts()
		if o.Ports, err = FreePorts(1); err != nil {
			return o.Ports, err
		}
		if pg != 0 || !Taken(usual.PG) {
			o.Ports.PG = cmp.Or(pg, usual.PG)
		}
		if http != 0 || !Taken(usual.HTTP) {
			o.Ports.HTTP = cmp.Or(http, usual.HTTP)
		}
		_, err = SingleOf(o)
		return o.Ports, err
	}
	old, err := Open(o.Dir)
	if err != nil {
		return Ports{}, err
	}
	p := old.Nodes[0].Ports
	if pg != 0 && p.PG != pg || http != 0 && p.HTTP != http {
		return p, fmt.Errorf("the network in %s uses ports %d and %d: leave out --pg and --http, "+
			"or use --fresh to start a new network", o.Dir, p.PG, p.HTTP)
	}
	return p, nil
}

// MoveInternalPorts gives the single-node network in dir other ports for metrics and CometBFT if
// another program uses one of them, and returns its ports. It fails if a port for clients is in
// use, as it is while the network runs.
func MoveInternalPorts(dir string) (Ports, error) {
	n, err := Open(dir)
	if err != nil {
		return Ports{}, err
	}
	node := n.Nodes[0]
	from := node.Ports
	if Taken(from.PG) || Taken(from.HTTP) {
		return from, fmt.Errorf("port %d or %d is in use", from.PG, from.HTTP)
	}
	if from.taken() == 0 {
		return from, nil
	}
	to, err := RandomPorts(1)
	if err != nil {
		return from, err
	}
	to.PG, to.HTTP = from.PG, from.HTTP
	var addresses []string
	for i, port := range from.all() {
		addresses = append(addresses, fmt.Sprintf(`:%d"`, port), fmt.Sprintf(`:%d"`, to.all()[i]))
	}
	for _, name := range []string{"config.toml", "weir.toml"} { // in place, to preserve comments
		path := filepath.Join(node.Home, "config", name)
		text, err := os.ReadFile(path)
		if err == nil {
			err = atomicfile.Write(path, []byte(strings.NewReplacer(addresses...).Replace(string(text))))
		}
		if err != nil {
			return from, err
		}
	}
	node.Ports = to
	return to, n.save()
}

// Taken reports whether a port on the loopback interface is in use.
func Taken(port int) bool {
	l, err := net.Listen("tcp", fmt.Sprintf("127.0.0.1:%d", port))
	if err != nil {
		return true
	}
	l.Close()
	return false
}

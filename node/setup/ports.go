package setup

import (
	"bytes"
	"fmt"
	"net"
	"os"
	"slices"
	"strconv"

	"weir/consensus"
	"weir/internal/atomicfile"
	"weir/node/config"
)

// maxSlots is the number of sets of client ports that MoveClientPorts tries.
const maxSlots = 64

// SharedMachineSlot returns a number from 1 that differs among the members of a network that run on
// this machine. It returns 0 if the node of the home has been started before, or if none of its
// peers runs here.
func SharedMachineSlot(home string) int {
	own, others, err := consensus.LocalPeerPorts(home)
	if err != nil || len(others) == 0 || consensus.Started(home) {
		return 0
	}
	slices.Sort(others)
	rank, _ := slices.BinarySearch(others, own)
	return rank + 1
}

// MoveClientPorts rewrites weir.toml if one of its default ports is in use: each default port is
// raised by consensus.PortStep times the first free slot from slot on. Ports that the user has set
// remain. It returns the new addresses, or nil if it changed nothing.
func MoveClientPorts(home string, slot int) (*config.Listen, error) {
	c, err := config.Load(home)
	if err != nil {
		return nil, err
	}
	defaults := map[int]string{} // the addresses that have their default port
	for port, address := range map[int]string{
		config.PortPG: c.Listen.PG, config.PortHTTP: c.Listen.HTTP, config.PortMetrics: c.Listen.Metrics,
	} {
		if _, p, _ := net.SplitHostPort(address); p == strconv.Itoa(port) {
			defaults[port] = address
		}
	}
	if allFree(defaults, 0) {
		return nil, nil
	}
	for ; !allFree(defaults, slot); slot++ {
		if slot >= maxSlots {
			return nil, fmt.Errorf("the default ports are in use: set others under [listen] in %s",
				config.Path(home))
		}
	}
	text, err := os.ReadFile(config.Path(home))
	if err != nil {
		return nil, err
	}
	for port, address := range defaults { // in place, which preserves the user's comments
		text = bytes.ReplaceAll(text, []byte(address), []byte(inSlot(address, port, slot)))
	}
	if c, err = config.Parse(text); err != nil {
		return nil, err
	}
	return &c.Listen, atomicfile.Write(config.Path(home), text)
}

func inSlot(address string, port, slot int) string {
	host, _, _ := net.SplitHostPort(address)
	return net.JoinHostPort(host, strconv.Itoa(port+consensus.PortStep*slot))
}

func allFree(addresses map[int]string, slot int) bool {
	for port, address := range addresses {
		l, err := net.Listen("tcp", inSlot(address, port, slot))
		if err != nil {
			return false
		}
		l.Close()
	}
	return true
}

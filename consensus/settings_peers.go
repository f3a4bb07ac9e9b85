package consensus

import (
	"fmt"
	"strings"
)

// Peers returns the ids of the unconditional and persistent peers in a home's config.toml.
func Peers(home string) ([]string, error) {
	conf, err := loadSettings(home)
	if err != nil {
		return nil, err
	}
	ids := splitList(conf.P2P.UnconditionalPeerIDs)
	for _, p := range splitList(conf.P2P.PersistentPeers) {
		id, _, _ := strings.Cut(p, "@")
		ids = append(ids, id)
	}
	return ids, nil
}

// SetPeers replaces the persistent peers in a home's config.toml. Each is ID@HOST:PORT.
func SetPeers(home string, peers []string) error {
	conf, err := loadSettings(home)
	if err != nil {
		return err
	}
	conf.P2P.PersistentPeers = strings.Join(peers, ",")
	return writeConfig(conf)
}

// CheckPackets verifies that a home uses the standard maximum packet size. Nodes do not negotiate
// the size, and a packet above the receiver's limit closes the connection.
func CheckPackets(home string) (string, error) {
	conf, err := loadSettings(home)
	if err != nil {
		return "", err
	}
	if n := conf.P2P.MaxPacketMsgPayloadSize; n != packetBytes {
		return "", fmt.Errorf("max_packet_msg_payload_size in config.toml is %d, but every node must "+
			"have %d", n, packetBytes)
	}
	return fmt.Sprintf("%d bytes, as on all nodes", packetBytes), nil
}

package consensus

import (
	"fmt"
	"strings"
)

// Peers returns the ids of the nodes that a home's config.toml names.
func Peers(home string) ([]string, error) {
	conf, err := loadSettings(home)
	if err != nil {
		return nil, err
	}
	ids := list(conf.P2P.UnconditionalPeerIDs)
	for _, p := range list(conf.P2P.PersistentPeers) {
		id, _, _ := strings.Cut(p, "@")
		ids = append(ids, id)
	}
	return ids, nil
}

// CheckPackets tells whether a home's packets are as long as those of its peers. Nodes do not tell
// one another, and a longer one ends the connection.
func CheckPackets(home string) (string, error) {
	conf, err := loadSettings(home)
	if err != nil {
		return "", err
	}
	if n := conf.P2P.MaxPacketMsgPayloadSize; n != packetBytes {
		return "", fmt.Errorf("max_packet_msg_payload_size in config.toml is %d, but every node must "+
			"have %d", n, packetBytes)
	}
	return fmt.Sprintf("%d bytes, as at all nodes", packetBytes), nil
}

package consensus

import (
	"fmt"
	"time"

	cfg "github.com/cometbft/cometbft/config"
)

// A profile supplies every CometBFT setting of a new home. Profiles and genesis files must never
// depend on a clock or on other files, so that equal inputs produce equal bytes on every machine.

// profileName names a set of CometBFT settings.
type profileName string

// profileLocal is for networks on one machine, Production for organisations apart.
const (
	profileLocal      profileName = "local"
	profileProduction profileName = "production"
)

// Limits that both profiles set.
const (
	maxTxBytes      = 4 << 20 // the greatest value of the parameter tx_bytes
	maxRPCBodyBytes = 4_000_000
	mempoolTxs      = 5000
	mempoolBytes    = 64 << 20
	maxBlockGap     = time.Second
	packetBytes     = 32768 // not negotiated: every node must have the same
)

// profileConfig returns every setting of a profile, rooted at home. Its ports are basePort, for
// peers, and the next one.
func profileConfig(p profileName, home string, basePort int) (*cfg.Config, error) {
	c := cfg.DefaultConfig()
	c.SetRoot(home)
	c.DBBackend = "pebbledb"
	setCommon(c, basePort)
	switch p {
	case profileLocal:
		setLocal(c)
	case profileProduction:
		setProduction(c, basePort)
	default:
		return nil, fmt.Errorf("consensus: unknown profile %q: must be local or production", p)
	}
	return c, nil
}

func setCommon(c *cfg.Config, basePort int) {
	c.P2P.ListenAddress = fmt.Sprintf("tcp://127.0.0.1:%d", basePort)
	c.P2P.PexReactor = false
	c.P2P.MaxPacketMsgPayloadSize = packetBytes
	c.RPC.ListenAddress = fmt.Sprintf("tcp://127.0.0.1:%d", basePort+1)
	c.RPC.MaxBodyBytes = maxRPCBodyBytes
	c.Mempool.Type = cfg.MempoolTypeFlood
	c.Mempool.Size = mempoolTxs
	c.Mempool.MaxTxsBytes = mempoolBytes
	c.Mempool.MaxTxBytes = maxTxBytes
	c.Mempool.Recheck = true
	c.Mempool.Broadcast = true
	c.TxIndex.Indexer = "null"
	c.Storage.DiscardABCIResponses = false // see Results
	c.Consensus.CreateEmptyBlocks = false
	c.Consensus.CreateEmptyBlocksInterval = maxBlockGap
}

func setLocal(c *cfg.Config) {
	c.P2P.AddrBookStrict = false
	c.P2P.AllowDuplicateIP = true
	c.P2P.SendRate, c.P2P.RecvRate = 500_000_000, 500_000_000
	c.P2P.FlushThrottleTimeout = 100 * time.Microsecond
	c.Consensus.PeerGossipSleepDuration = 2 * time.Millisecond
	setTimeouts(c.Consensus)
	// Keys of a network on one machine lie beside one another, and homes are made anew at will.
	c.Consensus.DoubleSignCheckHeight = 0
}

func setProduction(c *cfg.Config, port int) {
	// p2p.external_address stays empty. Without exchange of addresses nobody uses it, but a name in
	// it that one peer cannot resolve makes that peer refuse the node, and one that the node itself
	// cannot resolve keeps it from starting.
	c.P2P.ListenAddress = fmt.Sprintf("tcp://0.0.0.0:%d", port)
	c.P2P.AddrBookStrict = false  // organisations may reach one another in a private network
	c.P2P.AllowDuplicateIP = true // several may stand behind one address
	c.FilterPeers = true
	c.Consensus.DoubleSignCheckHeight = 10 // see doubleSignGuard
	setProductionTiming(c)
}

// setProductionTiming sets all that decides the speed of a production network.
func setProductionTiming(c *cfg.Config) {
	c.P2P.SendRate, c.P2P.RecvRate = 100_000_000, 100_000_000
	c.P2P.FlushThrottleTimeout = 100 * time.Microsecond
	c.Consensus.PeerGossipSleepDuration = 25 * time.Millisecond // it only repairs losses
	setTimeouts(c.Consensus)
}

// setTimeouts sets the upper bounds of adaptive timeouts; see timeouts.adapt.
func setTimeouts(c *cfg.ConsensusConfig) {
	c.TimeoutPropose, c.TimeoutProposeDelta = 2*time.Second, 500*time.Millisecond
	c.TimeoutPrevote, c.TimeoutPrevoteDelta = time.Second, 500*time.Millisecond
	c.TimeoutPrecommit, c.TimeoutPrecommitDelta = time.Second, 500*time.Millisecond
	c.TimeoutCommit, c.SkipTimeoutCommit = 200*time.Millisecond, true
}

// UseProductionTiming gives a home the timeouts and rates of the production profile, and keeps its
// addresses and other settings.
func UseProductionTiming(home string) error {
	conf, err := loadSettings(home)
	if err != nil {
		return err
	}
	setProductionTiming(conf)
	return writeConfig(conf)
}

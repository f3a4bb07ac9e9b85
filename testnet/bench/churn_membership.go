package bench

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"time"

	"weir/app/members"
	"weir/app/tx"
	"weir/client"
	"weir/client/api"
	"weir/consensus"
	"weir/internal/sqlquote"
	"weir/node/setup"
	"weir/testnet"
)

// validatorAddress returns the address of the validator key in a home.
func validatorAddress(home string) (string, error) {
	key, _, err := consensus.SignReady(home, "", 0, [32]byte{})
	if err != nil {
		return "", err
	}
	return members.AddressOf([32]byte(key)), nil
}

// Ready announces that node i is ready to validate with the key in home, which is either the node's
// home or the directory of its next key. It also reinstates a jailed validator.
func (n *churnNetwork) Ready(ctx context.Context, i int, home string) (address string, err error) {
	st, err := n.Client.Status(ctx)
	if err != nil {
		return "", err
	}
	d := tx.Domain{ChainID: st.ChainID, GenesisHash: [32]byte(st.GenesisHash)}
	key, vote, err := consensus.SignReady(home, d.ChainID+members.ReadyChain, st.Height,
		members.ReadyHash(d, setup.OwnerRole))
	if err != nil {
		return "", err
	}
	return members.AddressOf([32]byte(key)), n.Exec(ctx, fmt.Sprintf("CALL ready('%x', %s, %d, '%x')",
		key, sqlquote.Literal(setup.NodeName(i)), st.Height, vote))
}

// Leave removes a validator at the next election.
func (n *churnNetwork) Leave(ctx context.Context, address string) error {
	return n.Exec(ctx, "CALL leave("+sqlquote.Literal(address)+")")
}

// Join adds a node, which fetches a snapshot from the others, and waits until it has caught up.
func (n *churnNetwork) Join(ctx context.Context) (i int, err error) {
	i = len(n.Nodes)
	if i >= testnet.MaxNodes {
		return 0, fmt.Errorf("the network has reached the fixed limit of %d nodes", i)
	}
	st, err := n.WaitReady(ctx, 0)
	if err != nil {
		return 0, err
	}
	if st.CheckpointHeight < 1 {
		return 0, errors.New("the network has no checkpoint yet")
	}
	rpc := fmt.Sprint("127.0.0.1:", n.Nodes[0].Ports.RPC)
	c, err := commitOf(ctx, rpc, st.CheckpointHeight)
	if err != nil {
		return 0, err
	}
	peers, err := n.peers()
	if err != nil {
		return 0, err
	}
	node := &testnet.Node{
		Index: i, Home: filepath.Join(n.Dir, setup.NodeName(i)), Ports: n.ports.Node(i),
	}
	join := &consensus.Join{RPC: []string{rpc}, Height: st.CheckpointHeight, Hash: c.ID.Hash}
	if err := addNode(n.Network, node, setup.NodeName(i), peers, join); err != nil {
		return 0, err
	}
	gateway, err := client.HomeKeys(node.Home).Load(setup.GatewayKey)
	if err != nil {
		return 0, err
	}
	err = n.Exec(ctx, fmt.Sprintf("CALL add_node(%s, '%s')", sqlquote.Literal(setup.NodeName(i)),
		gateway.Public()))
	if err != nil {
		return 0, err
	}
	if err := n.Start(i, true); err != nil {
		return 0, err
	}
	return i, n.synced(ctx, i)
}

// peers returns the addresses of all running nodes.
func (n *churnNetwork) peers() (out []string, err error) {
	for i, node := range n.Nodes {
		if !n.Running(i) {
			continue
		}
		id, err := consensus.CheckNodeKey(node.Home)
		if err != nil {
			return nil, err
		}
		out = append(out, fmt.Sprintf("%s@127.0.0.1:%d", id, node.Ports.P2P))
	}
	return out, nil
}

// NewKey generates a validator key for node i, and returns the directory that contains it.
func (n *churnNetwork) NewKey(i int) (home string, err error) {
	home = n.Nodes[i].Home + ".next"
	_, err = consensus.Prepare(consensus.InitOptions{Home: home})
	return home, err
}

// TakeKey stops node i, installs the validator key from NewKey, and restarts the node.
func (n *churnNetwork) TakeKey(ctx context.Context, i int, from string) error {
	if err := n.Stop(i); err != nil {
		return err
	}
	for _, file := range []string{"config/priv_validator_key.json", "data/priv_validator_state.json"} {
		err := os.Rename(filepath.Join(from, file), filepath.Join(n.Nodes[i].Home, file))
		if err != nil {
			return fmt.Errorf("replace the key of node %d: %w", i, err)
		}
	}
	if err := os.RemoveAll(from); err != nil {
		return fmt.Errorf("replace the key of node %d: %w", i, err)
	}
	if err := n.Start(i, true); err != nil {
		return err
	}
	return n.synced(ctx, i)
}

// commit is the part of CometBFT's /commit response that identifies a block and its signatures.
type commit struct {
	ID struct {
		Hash api.Hex `json:"hash"`
	} `json:"block_id"`
	Signatures []struct {
		Flag      int       `json:"block_id_flag"`
		Validator string    `json:"validator_address"`
		Time      time.Time `json:"timestamp"`
	} `json:"signatures"`
}

// commitAnswer is CometBFT's answer to /commit. It is empty if there is no such block.
type commitAnswer struct {
	Result struct {
		Header struct{ Commit commit } `json:"signed_header"`
	}
}

// flagCommit marks a signature for the block, as opposed to a nil vote.
const flagCommit = 2

// errNoCommit reports that a height has not been committed yet.
var errNoCommit = errors.New("there is no such block yet")

// commitOf fetches the commit of a height from a node's CometBFT RPC.
func commitOf(ctx context.Context, rpc string, height int64) (*commit, error) {
	url := fmt.Sprintf("http://%s/commit?height=%d", rpc, height)
	text, err := fetch(ctx, url)
	if err != nil {
		return nil, fmt.Errorf("ask for a commit: %w", err)
	}
	var answer commitAnswer
	if err := json.Unmarshal([]byte(text), &answer); err != nil {
		return nil, fmt.Errorf("ask for a commit: %w in %.200s", err, text)
	}
	if len(answer.Result.Header.Commit.ID.Hash) == 0 {
		return nil, errNoCommit
	}
	return &answer.Result.Header.Commit, nil
}

// FirstSigned waits for the first block above a height that a validator signs, and returns the time
// of the signature.
func (n *churnNetwork) FirstSigned(
	ctx context.Context, address string, above int64,
) (time.Time, error) {
	ctx, cancel := context.WithTimeout(ctx, churnUpWait)
	defer cancel()
	rpc := fmt.Sprint("127.0.0.1:", n.Nodes[0].Ports.RPC)
	for h := above + 1; ; {
		c, err := commitOf(ctx, rpc, h)
		switch {
		case errors.Is(err, errNoCommit):
		case err != nil:
			return time.Time{}, fmt.Errorf("wait until validator %s signs: %w", address, err)
		default:
			for _, s := range c.Signatures {
				if s.Flag == flagCommit && strings.EqualFold(s.Validator, address) {
					return s.Time, nil
				}
			}
			h++
			continue
		}
		select {
		case <-ctx.Done():
			return time.Time{}, fmt.Errorf("wait until validator %s signs: %w", address, ctx.Err())
		case <-time.After(20 * time.Millisecond):
		}
	}
}

package main

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"path/filepath"
	"time"

	"github.com/spf13/cobra"

	"weir/app/members"
	"weir/client"
	"weir/client/api"
	"weir/node/home"
	"weir/node/setup"
	"weir/protocol"
	"weir/protocol/feature"
)

// upgradeAhead is the number of blocks between the row that schedules the upgrade of a local
// network and the first block of the new version.
const upgradeAhead = 5

// voteAhead is the same for an upgrade by vote, which must leave the nodes time to announce their
// support. voteAttempts limits how often the vote is repeated if they are too slow.
const (
	voteAhead    = 20
	voteAttempts = 3
)

// errDowngrade is returned for a network that is past the requested version.
var errDowngrade = errors.New("cannot go back")

// protocolFlag adds --protocol to a command that runs a local network.
func protocolFlag(cmd *cobra.Command, version *uint32) {
	cmd.Flags().Uint32Var(version, "protocol", 0,
		"protocol version to start with or upgrade to (0: a new network has the newest)")
}

// checkProtocol refuses a version that this release does not support.
func checkProtocol(version uint32) error {
	if version == 0 || version >= protocol.First && version <= protocol.Newest {
		return nil
	}
	return usagef("this release supports protocol versions %d to %d, not %d",
		protocol.First, protocol.Newest, version)
}

// predates reports whether a local network began with an earlier protocol version.
func predates(dir string, version uint32) bool {
	var begun struct {
		Version uint32 `json:"protocol_version"`
	}
	gen, err := localGenesis(dir)
	return err == nil && json.Unmarshal(gen.AppState, &begun) == nil && begun.Version < version
}

// upgradeToStable upgrades a local network to the newest frozen protocol version. It is used when
// --protocol is not given. If the upgrade fails, the network keeps running unchanged.
func upgradeToStable(ctx context.Context, errOut io.Writer, node, dir string) {
	if !predates(dir, protocol.Stable) {
		return
	}
	err := upgradeTo(ctx, errOut, node, dir, protocol.Stable)
	if err != nil && !errors.Is(err, errDowngrade) && ctx.Err() == nil {
		fmt.Fprintf(errOut, "protocol: the network was not upgraded: %v\n", err)
	}
}

// localGenesis reads the genesis file of a home, or of a directory of several homes.
func localGenesis(dir string) (*home.Genesis, error) {
	gen, err := home.ReadGenesis(dir)
	if errors.Is(err, fs.ErrNotExist) {
		return home.ReadGenesis(filepath.Join(dir, setup.NodeName(0)))
	}
	return gen, err
}

// upgradeTo upgrades a node's network to a protocol version, and returns once that is in effect. It
// signs with the network owner's key in dir. This also works on an idle network, because each
// statement produces a block.
func upgradeTo(ctx context.Context, errOut io.Writer, node, dir string, version uint32) error {
	key, err := client.HomeKeys(dir).Load("weir")
	if err != nil {
		return err
	}
	c, err := client.New(node)
	if err != nil {
		return err
	}
	defer c.Close()
	st, err := awaitNode(ctx, c)
	if err != nil {
		return err
	}
	if st.ProtocolVersion == int64(version) {
		return nil
	}
	if st.ProtocolVersion > int64(version) {
		return fmt.Errorf("the network runs protocol version %d and %w to version %d",
			st.ProtocolVersion, errDowngrade, version)
	}
	signer, err := c.NewSigner(ctx, key, "weir")
	if err != nil {
		return err
	}
	for next := uint32(st.ProtocolVersion) + 1; next <= version; next++ {
		var at int64
		if protocol.For(next - 1).Supports(feature.Members) {
			at, err = upgradeByVote(ctx, c, signer, next)
		} else if err = upgradeTables(ctx, signer, dir, key); err == nil {
			at, err = upgradeByRow(ctx, c, signer, next)
		}
		if err != nil {
			return err
		}
		fmt.Fprintf(errOut, "protocol: version %d since block %d\n", next, at)
	}
	fmt.Fprintln(errOut, "protocol: existing views keep their old meaning until you replace them; "+
		"see Upgrading in the manual")
	warnOfDraft(errOut, version)
	return nil
}

func warnOfDraft(errOut io.Writer, version uint32) {
	if protocol.DraftOf(version) != 0 {
		fmt.Fprintf(errOut, "protocol: version %d is a draft: a later release may refuse this network\n",
			version)
	}
}

// upgradeByRow upgrades a network of version 1, and returns the first height of the next version.
func upgradeByRow(ctx context.Context, c *client.Client, signer *client.Signer, next uint32) (
	at int64, err error,
) {
	for {
		st, err := c.Status(ctx)
		if err != nil || st.ProtocolVersion >= int64(next) {
			return at, err
		}
		if at <= st.Height {
			at = st.Height + upgradeAhead
		}
		if _, err := signer.Exec(ctx,
			fmt.Sprintf("INSERT INTO protocol_upgrade VALUES (%d, %d, 'weir --protocol') "+
				"ON CONFLICT (version) DO UPDATE SET height = EXCLUDED.height", next, at)); err != nil {
			return 0, err
		}
	}
}

// upgradeByVote upgrades a network in which the signer's vote is decisive, and returns the first
// height of the next version.
func upgradeByVote(ctx context.Context, c *client.Client, signer *client.Signer, next uint32) (
	at int64, err error,
) {
	for attempts := 0; ; {
		st, err := c.Status(ctx)
		if err != nil || st.ProtocolVersion >= int64(next) {
			return at, err
		}
		statement := "CREATE SCHEMA IF NOT EXISTS public" // a no-op that produces a block
		if at <= st.Height {
			if attempts++; attempts > voteAttempts {
				return 0, fmt.Errorf("the network did not move to version %d: the vote needs other "+
					"organisations, or nodes run a release without it (stop them and try again)", next)
			}
			at = st.Height + voteAhead
			statement = fmt.Sprintf("CALL propose($$CALL upgrade(%d, %d, '%s')$$)", next, at,
				protocol.UpgradeName("weir --protocol", next))
		}
		if _, err := signer.Exec(ctx, statement); err != nil {
			return 0, err
		}
	}
}

// upgradeTables creates the tables that control the upgrade of a version 1 network, unless they
// exist. One schedules the upgrade, and the other assigns validators to organisations. In a local
// network, all of them belong to its only organisation.
func upgradeTables(ctx context.Context, signer *client.Signer, dir string, key *client.Key) error {
	gen, err := localGenesis(dir)
	if err != nil {
		return err
	}
	for _, s := range []string{
		"CREATE TABLE protocol_upgrade (version integer PRIMARY KEY, height bigint, note text)",
		"CREATE TABLE protocol_owners (validator text PRIMARY KEY, organisation text, admin_key text)",
	} {
		_, err := signer.Exec(ctx, s)
		if e, ok := errors.AsType[*api.Error](err); err != nil && (!ok || e.SQLState != "42P07") {
			return err
		}
	}
	for _, f := range gen.Founders {
		_, err := signer.Exec(ctx, fmt.Sprintf(
			"INSERT INTO protocol_owners VALUES ('%s', '%s', '%s') ON CONFLICT (validator) DO NOTHING",
			members.AddressOf(f.Key), setup.OwnerRole, key.Public()))
		if err != nil {
			return err
		}
	}
	return nil
}

// awaitNode waits until a node responds and has caught up.
func awaitNode(ctx context.Context, c *client.Client) (*api.Status, error) {
	for {
		st, err := c.Status(ctx)
		if err == nil && st.Height > 0 && !st.CatchingUp {
			return st, nil
		}
		select {
		case <-ctx.Done():
			return nil, errors.Join(ctx.Err(), err)
		case <-time.After(100 * time.Millisecond):
		}
	}
}

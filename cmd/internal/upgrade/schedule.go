package upgrade

import (
	"context"
	"errors"
	"fmt"
	"strings"

	"weir/client"
	"weir/internal/sqlquote"
)

// rowLead is the number of blocks from the first row that schedules version 2 to its height. An
// idle network reaches it with its empty blocks. Further writes would be faster, but version 2
// does not take them, so one that came too late would stay in the mempool.
const rowLead = 5

// upgradeByRows upgrades a network of version 1, and returns the first height of version 2.
func (u *Upgrader) upgradeByRows(ctx context.Context, owners []Owner) (int64, error) {
	const version = 2
	key, err := u.GovernKey()
	if err != nil {
		return 0, fmt.Errorf("the holder of a key of role %s must take this step, with --govern-key, "+
			"before the other organisations run the command: %w", u.GovernRole, err)
	}
	signer, err := u.Client.NewSigner(ctx, key, u.GovernRole)
	if err != nil {
		return 0, err
	}
	prepared, attempts, at := false, 0, int64(0)
	err = u.advance(ctx, version, func(height int64) (wait bool, err error) {
		if !prepared {
			err = u.writeOwners(ctx, signer, owners)
			prepared = err == nil
			return false, err
		}
		if at > height {
			return true, nil
		}
		if attempts == maxAttempts {
			return false, errors.New("the network ignores protocol_owners and protocol_upgrade: both " +
				"need an owner with GOVERN and the standard columns. Drop them, and try again")
		}
		next := height + rowLead<<attempts
		u.report("version %d: begins at block %d", version, next)
		_, err = signer.Exec(ctx, fmt.Sprintf("INSERT INTO protocol_upgrade VALUES (%d, %d, '%s') "+
			"ON CONFLICT (version) DO UPDATE SET height = EXCLUDED.height", version, next, proposalName))
		if err == nil {
			at, attempts = next, attempts+1
		}
		return false, err
	})
	if err != nil {
		return 0, err
	}
	return u.firstHeight(ctx, "public.protocol_upgrade", version)
}

// writeOwners creates the two tables unless they exist, and makes protocol_owners equal to owners.
func (u *Upgrader) writeOwners(ctx context.Context, signer *client.Signer, owners []Owner) error {
	for _, create := range []string{
		"CREATE TABLE protocol_upgrade (version integer PRIMARY KEY, height bigint, note text)",
		"CREATE TABLE protocol_owners (validator text PRIMARY KEY, organisation text, admin_key text)",
	} {
		if _, err := signer.Exec(ctx, create); err != nil && !hasState(err, "42P07") {
			return err
		}
	}
	rows, err := u.readOwners(ctx)
	if err != nil {
		return err
	}
	var statements, values []string
	for _, r := range rows {
		if ownerOf(owners, r[0]) == nil { // it would create an organisation all the same
			statements = append(statements,
				"DELETE FROM protocol_owners WHERE validator = "+sqlquote.Literal(r[0]))
		}
	}
	for _, o := range owners {
		values = append(values, fmt.Sprintf("('%s', %s, '%s')", o.Validator,
			sqlquote.Literal(o.Organisation), o.AdminKey))
	}
	statements = append(statements, "INSERT INTO protocol_owners VALUES "+strings.Join(values, ", ")+
		" ON CONFLICT (validator) DO UPDATE "+
		"SET organisation = EXCLUDED.organisation, admin_key = EXCLUDED.admin_key")
	for _, statement := range statements {
		if _, err := signer.Exec(ctx, statement); err != nil {
			return err
		}
	}
	return nil
}

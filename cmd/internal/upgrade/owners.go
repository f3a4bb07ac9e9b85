package upgrade

import (
	"cmp"
	"context"
	"encoding/csv"
	"encoding/hex"
	"encoding/json"
	"errors"
	"fmt"
	"net/http"
	"slices"
	"strings"

	"weir/app/members"
	"weir/app/tx"
	"weir/client/api"
)

// Owner is a row of protocol_owners. It gives a validator of version 1 to an organisation.
type Owner struct {
	Validator    string `json:"validator"` // its address
	Organisation string `json:"organisation"`
	AdminKey     string `json:"admin_key"`
}

const ownersHeader = "validator,organisation,admin_key"

// ParseOwners reads the rows of protocol_owners from CSV. The header is optional.
func ParseOwners(text string) ([]Owner, error) {
	r := csv.NewReader(strings.NewReader(text))
	r.FieldsPerRecord, r.TrimLeadingSpace = -1, true
	if first, _, _ := strings.Cut(strings.TrimSpace(text), "\n"); strings.Count(first, ";") == 2 {
		r.Comma = ';' // as spreadsheets write it in much of Europe
	}
	records, err := r.ReadAll()
	if err != nil {
		return nil, err
	}
	owners := []Owner{}
	for _, fields := range records {
		for i := range fields {
			fields[i] = strings.TrimSpace(fields[i])
		}
		switch line := strings.Join(fields, ","); {
		case strings.Trim(line, ",") == "" || strings.EqualFold(line, ownersHeader):
		case len(fields) != 3:
			return nil, fmt.Errorf("the line %q does not have the three columns %s", line, ownersHeader)
		default:
			owners = append(owners, newOwner(fields))
		}
	}
	return owners, nil
}

func newOwner(fields []string) Owner {
	return Owner{strings.ToUpper(fields[0]), fields[1], strings.ToLower(fields[2])}
}

// founding is what the genesis file of a version 1 network has fixed for good.
type founding struct {
	Validators []struct{ Address string }
	State      struct {
		Gateways []struct{ Key string }
		Roles    []struct {
			Name   string
			Rights []string
		}
	} `json:"app_state"`
}

// planOwners completes the plan for a network of version 1.
func (u *Upgrader) planOwners(ctx context.Context, p *Plan) error {
	var f founding
	genesis, err := u.Client.Ask(ctx, http.MethodGet, api.PathGenesis, nil)
	if err == nil {
		err = json.Unmarshal(genesis, &f)
	}
	if err != nil {
		return fmt.Errorf("read the genesis file: %w", err)
	}
	if err := f.checkGoverns(u.GovernRole); err != nil {
		return err
	}
	if p.Owners = u.Owners; p.Owners == nil {
		if p.Owners, err = u.defaultOwners(ctx, &f); err != nil {
			return err
		}
	}
	if err := f.checkOwners(p.Owners); err != nil {
		return fmt.Errorf("%w\nVersion 2 gives each validator to an organisation, which votes with its "+
			"admin key (weir keys add admin).\nPass --owners with a file like this:\n%s", err,
			f.template(p.Owners))
	}
	for _, o := range p.Owners {
		p.Voters = append(p.Voters, o.Organisation)
	}
	p.Voters = slices.Compact(slices.Sorted(slices.Values(p.Voters)))
	return nil
}

// defaultOwners returns the rows of protocol_owners. If the user has all validators, those without
// a row go to an organisation that is named after the governing role.
func (u *Upgrader) defaultOwners(ctx context.Context, f *founding) (owners []Owner, _ error) {
	rows, err := u.readOwners(ctx)
	if err != nil {
		return nil, err
	}
	for _, r := range rows {
		owners = append(owners, newOwner(r))
	}
	for _, v := range f.Validators {
		if ownerOf(owners, v.Address) != nil || !u.Local && len(f.Validators) > 1 {
			continue
		}
		key, err := u.AdminKey()
		if err != nil {
			return nil, err
		}
		owners = append(owners, Owner{v.Address, u.GovernRole, key.Public().String()})
	}
	return owners, nil
}

// readOwners returns the rows of protocol_owners, which need not exist.
func (u *Upgrader) readOwners(ctx context.Context) ([][]string, error) {
	rows, err := u.query(ctx, "SELECT %s FROM %s ORDER BY 1", ownersHeader, members.OwnersTable)
	if hasState(err, "42P01") {
		return nil, nil
	}
	return rows, err
}

func ownerOf(owners []Owner, validator string) *Owner {
	if i := slices.IndexFunc(owners, func(o Owner) bool { return o.Validator == validator }); i >= 0 {
		return &owners[i]
	}
	return nil
}

// checkGoverns checks that the tables of a role can schedule an upgrade.
func (f *founding) checkGoverns(role string) error {
	var governors []string
	for _, r := range f.State.Roles {
		if slices.Contains(r.Rights, "GOVERN") {
			governors = append(governors, r.Name)
		}
	}
	if slices.Contains(governors, role) {
		return nil
	}
	return fmt.Errorf("only a role with GOVERN can upgrade version 1, and %q is none: give "+
		"--govern-role with one of %q", role, governors)
}

// checkOwners finds the mistakes that the upgrade itself accepts, or that silently prevent it.
func (f *founding) checkOwners(owners []Owner) error {
	var faults []error
	fault := func(format string, args ...any) { faults = append(faults, fmt.Errorf(format, args...)) }
	var validators []string
	for _, v := range f.Validators {
		if validators = append(validators, v.Address); ownerOf(owners, v.Address) == nil {
			fault("validator %s has no organisation", v.Address)
		}
	}
	holders := map[string]string{} // the organisation of each key
	for i, o := range owners {
		switch {
		case !slices.Contains(validators, o.Validator):
			fault("%q is not the address of a validator", o.Validator)
		case ownerOf(owners[:i], o.Validator) != nil:
			fault("validator %s is listed twice", o.Validator)
		}
		if err := tx.CheckName("organisation", o.Organisation, tx.DefaultLimits()); err != nil {
			fault("validator %s: %v", o.Validator, err)
		} else if o.Organisation == "network" || o.Organisation == "public" {
			fault("the name %s is reserved: choose another for the organisation", o.Organisation)
		}
		key, err := hex.DecodeString(o.AdminKey)
		switch holder := holders[o.AdminKey]; {
		case err != nil || tx.CheckKey(key) != nil:
			fault("the admin key of %q is not a public key, as weir keys list shows it", o.Organisation)
		case slices.Contains(f.State.Gateways, struct{ Key string }{o.AdminKey}):
			fault("the admin key of %q is the gateway key of a node, which signs for its sessions",
				o.Organisation)
		case holder != "" && holder != o.Organisation:
			fault("%q and %q have the same admin key", holder, o.Organisation)
		}
		holders[o.AdminKey] = o.Organisation
	}
	return errors.Join(faults...)
}

// template returns a file for ParseOwners with what is known.
func (f *founding) template(owners []Owner) string {
	lines := []string{ownersHeader}
	for _, v := range f.Validators {
		o := cmp.Or(ownerOf(owners, v.Address), &Owner{v.Address, "ORGANISATION", "PUBLIC_KEY"})
		lines = append(lines, o.Validator+","+o.Organisation+","+o.AdminKey)
	}
	return strings.Join(lines, "\n")
}

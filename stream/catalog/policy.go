package catalog

import (
	"slices"
	"strconv"

	"weir/internal/canon"
	"weir/stream/value"
)

// The options for row-level security.
const (
	// OptionRowSecurity holds an encoded RowSecurity.
	OptionRowSecurity = "weir.row_security"
	// OptionBlinded is the schema version, in decimal, at which the relation got the secret of its
	// blinded tree.
	OptionBlinded = "blinded"
)

// Limits of row-level security. Exceeding one is SQLSTATE 54000.
const (
	MaxPolicies    = 64 // of one relation
	MaxPolicyRoles = 64 // named by one policy
)

// Command is the kind of statement to which a policy applies, as in pg_policy.polcmd.
type Command byte

// The commands.
const (
	ForAll    Command = '*'
	ForSelect Command = 'r'
	ForInsert Command = 'a'
	ForUpdate Command = 'w'
	ForDelete Command = 'd'
)

// Commands returns all commands.
func Commands() []Command { return []Command{ForAll, ForSelect, ForInsert, ForUpdate, ForDelete} }

// String returns the keyword of a command.
func (c Command) String() string {
	return []string{"ALL", "SELECT", "INSERT", "UPDATE", "DELETE"}[slices.Index(Commands(), c)]
}

// Policy is the definition of a row-level security policy.
type Policy struct {
	Name        string
	Command     Command
	Restrictive bool
	Roles       []string // ascending; empty for PUBLIC
	// Using and Check are encoded expressions over the relation's columns, or empty.
	Using, Check []byte
}

// RowSecurity holds the policies of a relation, which apply only if it is Enabled.
type RowSecurity struct {
	Enabled  bool
	Policies []Policy // ascending by name
}

// Encode returns the value of OptionRowSecurity, which is empty for the zero value.
func (s RowSecurity) Encode() string {
	if !s.Enabled && len(s.Policies) == 0 {
		return ""
	}
	b := canon.AppendUvarint(canon.AppendBool(nil, s.Enabled), uint64(len(s.Policies)))
	for _, p := range s.Policies {
		b = canon.AppendBool(append(canon.AppendString(b, p.Name), byte(p.Command)), p.Restrictive)
		b = canon.AppendUvarint(b, uint64(len(p.Roles)))
		for _, role := range p.Roles {
			b = canon.AppendString(b, role)
		}
		b = canon.AppendString(canon.AppendString(b, p.Using), p.Check)
	}
	return string(b)
}

// DecodeRowSecurity is the inverse of Encode.
func DecodeRowSecurity(option string) (s RowSecurity, err error) {
	if option == "" {
		return s, nil
	}
	rd := canon.NewReader([]byte(option))
	s.Enabled = rd.Bool()
	for i := range rd.Int(MaxPolicies) {
		p := Policy{Name: rd.String(), Command: Command(rd.Byte()), Restrictive: rd.Bool()}
		for k := range rd.Int(MaxPolicyRoles) {
			if p.Roles = append(p.Roles, rd.String()); k > 0 && p.Roles[k-1] >= p.Roles[k] {
				rd.Fail(canon.ErrValue)
			}
		}
		p.Using, p.Check = rd.Bytes(), rd.Bytes()
		if !slices.Contains(Commands(), p.Command) || i > 0 && s.Policies[i-1].Name >= p.Name {
			rd.Fail(canon.ErrValue)
		}
		s.Policies = append(s.Policies, p)
	}
	if !s.Enabled && len(s.Policies) == 0 {
		rd.Fail(canon.ErrValue)
	}
	return s, rd.Close()
}

// RowSecurity returns a copy of the relation's policies. An invalid option denies all rows.
func (r *Relation) RowSecurity() RowSecurity {
	s, err := DecodeRowSecurity(r.Options.Get(OptionRowSecurity))
	if err != nil {
		return RowSecurity{Enabled: true}
	}
	return s
}

// ActivePolicies returns the encoded policies if row-level security is enabled, and otherwise "". A
// plan records this value to show which policies it applies.
func (r *Relation) ActivePolicies() string {
	if option := r.Options.Get(OptionRowSecurity); option != "" && option[0] != 0 {
		return option
	}
	return ""
}

// Blinding returns the value of OptionBlinded, or 0 if the relation has no blinded tree.
func (r *Relation) Blinding() uint32 {
	option := r.Options.Get(OptionBlinded)
	if option == "" {
		return 0
	}
	version, _ := strconv.ParseUint(option, 10, 32)
	return uint32(version)
}

// LeadingKey returns the first column of the key by which the rows of a table or a materialized
// view are stored. ok is false if there is none, or if a blinded tree does not support its type.
func (r *Relation) LeadingKey() (column int, ok bool) {
	if len(r.Key) > 0 {
		column = r.Key[0]
	}
	if r.Kind != Table && r.Kind != View || len(r.Key) == 0 || r.Columns[column].Hidden {
		return 0, false
	}
	kind := r.Columns[column].Type.Kind
	return column, kind == value.Text || kind == value.UUID || kind.IsInteger()
}

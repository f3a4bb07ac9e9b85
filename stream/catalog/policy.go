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
	// OptionInvoker is "true" for a plain view that reads with the privileges of its reader.
	OptionInvoker = "security_invoker"
	// OptionCheck is "local" or "cascaded" for a plain view WITH CHECK OPTION.
	OptionCheck = "check_option"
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
	// UsingQuery and CheckQuery take their place for a condition that depends on more than the row and
	// the caller. Otherwise they are nil.
	UsingQuery, CheckQuery *PolicyQuery
}

// PolicyQuery is a condition of a policy that is stored as text, and bound for each use.
type PolicyQuery struct {
	SQL     string  // SELECT TRUE FROM schema.relation WHERE (condition)
	Options Options // the bindings of its names, and the settings under which its literals were read
}

// Queries returns those of UsingQuery and CheckQuery that are set.
func (p Policy) Queries() []*PolicyQuery {
	return slices.DeleteFunc([]*PolicyQuery{p.UsingQuery, p.CheckQuery},
		func(q *PolicyQuery) bool { return q == nil })
}

// Uses returns the ids of the objects that q names, including the policy's own relation.
func (q *PolicyQuery) Uses() (ids []uint32) {
	bindings, _ := q.Options.Bindings()
	for _, b := range bindings {
		ids = append(ids, b.ID)
	}
	return ids
}

// The bits of the first byte of OptionRowSecurity.
const (
	securityEnabled = 1 << iota
	securityForced
	securityQueries // a policy has a PolicyQuery
)

// RowSecurity holds the policies of a relation, which apply only if it is Enabled.
type RowSecurity struct {
	Enabled  bool
	Forced   bool     // the policies apply to the owner too
	Policies []Policy // ascending by name
}

func (s RowSecurity) flags() (flags byte) {
	if s.Enabled {
		flags |= securityEnabled
	}
	if s.Forced {
		flags |= securityForced
	}
	if slices.ContainsFunc(s.Policies, func(p Policy) bool { return len(p.Queries()) > 0 }) {
		flags |= securityQueries
	}
	return flags
}

// Encode returns the value of OptionRowSecurity, which is empty for the zero value.
func (s RowSecurity) Encode() string {
	flags := s.flags()
	if flags == 0 && len(s.Policies) == 0 {
		return ""
	}
	b := canon.AppendUvarint([]byte{flags}, uint64(len(s.Policies)))
	for _, p := range s.Policies {
		b = canon.AppendBool(append(canon.AppendString(b, p.Name), byte(p.Command)), p.Restrictive)
		b = canon.AppendUvarint(b, uint64(len(p.Roles)))
		for _, role := range p.Roles {
			b = canon.AppendString(b, role)
		}
		b = canon.AppendString(canon.AppendString(b, p.Using), p.Check)
		if flags&securityQueries != 0 {
			b = appendPolicyQuery(appendPolicyQuery(b, p.UsingQuery), p.CheckQuery)
		}
	}
	return string(b)
}

func appendPolicyQuery(b []byte, q *PolicyQuery) []byte {
	if q == nil {
		return canon.AppendString(b, "")
	}
	return appendOptions(canon.AppendString(b, q.SQL), q.Options)
}

// readPolicyQuery reads the query that takes the place of an expression, which must then be empty.
func readPolicyQuery(rd *canon.Reader, code []byte) *PolicyQuery {
	text := rd.String()
	if text == "" {
		return nil
	}
	if len(code) > 0 {
		rd.Fail(canon.ErrValue)
	}
	return &PolicyQuery{SQL: text, Options: readOptions(rd)}
}

// DecodeRowSecurity is the inverse of Encode.
func DecodeRowSecurity(option string) (s RowSecurity, err error) {
	if option == "" {
		return s, nil
	}
	rd := canon.NewReader([]byte(option))
	flags := rd.Byte()
	s.Enabled, s.Forced = flags&securityEnabled != 0, flags&securityForced != 0
	for i := range rd.Int(MaxPolicies) {
		p := Policy{Name: rd.String(), Command: Command(rd.Byte()), Restrictive: rd.Bool()}
		for k := range rd.Int(MaxPolicyRoles) {
			if p.Roles = append(p.Roles, rd.String()); k > 0 && p.Roles[k-1] >= p.Roles[k] {
				rd.Fail(canon.ErrValue)
			}
		}
		p.Using, p.Check = rd.Bytes(), rd.Bytes()
		if flags&securityQueries != 0 {
			p.UsingQuery, p.CheckQuery = readPolicyQuery(rd, p.Using), readPolicyQuery(rd, p.Check)
		}
		if !slices.Contains(Commands(), p.Command) || i > 0 && s.Policies[i-1].Name >= p.Name {
			rd.Fail(canon.ErrValue)
		}
		s.Policies = append(s.Policies, p)
	}
	if flags != s.flags() || flags == 0 && len(s.Policies) == 0 {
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
	if r.hasSecurityFlag(securityEnabled) {
		return r.Options.Get(OptionRowSecurity)
	}
	return ""
}

func (r *Relation) hasSecurityFlag(flag byte) bool {
	option := r.Options.Get(OptionRowSecurity)
	return option != "" && option[0]&flag != 0
}

// ForcesPolicies is RowSecurity.Forced, without decoding the policies.
func (r *Relation) ForcesPolicies() bool { return r.hasSecurityFlag(securityForced) }

// HasPolicyQueries reports whether a policy of the relation has a PolicyQuery.
func (r *Relation) HasPolicyQueries() bool { return r.hasSecurityFlag(securityQueries) }

// PolicyUses returns the ids of the other objects that the relation's policies name, ascending.
func (r *Relation) PolicyUses() (ids []uint32) {
	if !r.HasPolicyQueries() {
		return nil
	}
	for _, p := range r.RowSecurity().Policies {
		for _, q := range p.Queries() {
			ids = append(ids, q.Uses()...)
		}
	}
	slices.Sort(ids)
	return slices.DeleteFunc(slices.Compact(ids), func(id uint32) bool { return id == r.ID })
}

// Invoker reports whether the relation is a plain view with OptionInvoker.
func (r *Relation) Invoker() bool { return r.Options.Get(OptionInvoker) != "" }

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

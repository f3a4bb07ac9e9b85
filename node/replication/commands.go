package replication

import (
	"cmp"
	"context"
	"fmt"
	"strconv"
	"strings"

	"weir/node/pgwire"
	"weir/node/session"
	"weir/stream/sql/parse"
	"weir/stream/value"
)

// plugin is the only supported output plugin.
const plugin = "pgoutput"

// command parses a command of the replication protocol. It returns nil if the text is SQL.
func (s *connection) command(r *reader) (*action, error) {
	switch {
	case r.Word("identify_system"):
		return s.identify(), r.End()
	case r.Word("create_replication_slot"):
		return s.create(r)
	case r.Word("drop_replication_slot"):
		return s.drop(r)
	case r.Word("read_replication_slot"):
		return s.read(r)
	case r.Word("start_replication"):
		return s.start(r)
	}
	for _, other := range []string{
		"alter_replication_slot", "base_backup", "timeline_history", "upload_manifest",
	} {
		if r.Word(other) {
			return nil, unsupported(strings.ToUpper(other)+" is not supported", "")
		}
	}
	return nil, nil
}

func columns(names ...string) (out []pgwire.Column) {
	for _, name := range names {
		out = append(out, pgwire.Column{Name: name, Type: value.Of(value.Text)})
	}
	return out
}

// texts builds a row of text values, in which "" becomes NULL.
func texts(all ...string) (out []value.Datum) {
	for _, text := range all {
		if text == "" {
			out = append(out, value.NullDatum)
			continue
		}
		out = append(out, value.NewText(text))
	}
	return out
}

func (s *connection) identify() *action {
	a := &action{tag: "IDENTIFY_SYSTEM", columns: columns("systemid", "timeline", "xlogpos", "dbname")}
	a.columns[1].Type = value.Of(value.Int4)
	a.run = func(ctx context.Context, out pgwire.RowWriter) error {
		now, err := s.host.Node.Newest(ctx, 0)
		if err != nil {
			return err
		}
		database := cmp.Or(now.TxLimits().Rules.Database(), session.Database)
		row := texts(strconv.FormatUint(s.System, 10), "", End(now.Height()).String(), database)
		row[1] = value.NewInt(value.Int4, 1)
		return out.Row(row)
	}
	return a
}

// Values of the SNAPSHOT option of CREATE_REPLICATION_SLOT.
const (
	snapshotExport  = "export"
	snapshotUse     = "use"
	snapshotNothing = "nothing"
)

func (s *connection) create(r *reader) (*action, error) {
	one, snapshot := Slot{Owner: s.role, user: s.pid}, snapshotExport
	var err error
	if one.Name, err = r.Name(); err != nil {
		return nil, err
	}
	one.Temporary = r.Word("temporary")
	if r.Word("physical") {
		return nil, unsupported("physical replication is not supported", "Create a LOGICAL slot.")
	}
	if !r.Word("logical") {
		return nil, r.Syntax()
	}
	if err := s.plugin(r); err != nil {
		return nil, err
	}
	for {
		switch {
		case r.Word("export_snapshot"):
			snapshot = snapshotExport
			continue
		case r.Word("noexport_snapshot"):
			snapshot = snapshotNothing
			continue
		case r.Word("use_snapshot"):
			snapshot = snapshotUse
			continue
		case r.Word("two_phase"):
			continue
		}
		break
	}
	err = r.options(func(name, value string) error {
		switch name {
		case "snapshot":
			snapshot = value
			if value != snapshotExport && value != snapshotUse && value != snapshotNothing {
				return &pgwire.Error{
					SQLState: "42601", Message: fmt.Sprintf(
						"unrecognized value for CREATE_REPLICATION_SLOT option %q: %q", name, value),
				}
			}
		case "two_phase", "failover", "reserve_wal": // ignored: they concern features that Weir lacks
		default:
			return &pgwire.Error{SQLState: "42601", Message: fmt.Sprintf("unrecognized option: %s", name)}
		}
		return nil
	})
	if err != nil {
		return nil, err
	}
	if !one.Temporary {
		one.user = 0
	}
	a := &action{
		tag:     "CREATE_REPLICATION_SLOT",
		columns: columns("slot_name", "consistent_point", "snapshot_name", "output_plugin"),
	}
	a.run = func(ctx context.Context, out pgwire.RowWriter) error {
		return s.createSlot(ctx, one, snapshot, out)
	}
	return a, r.End()
}

func (s *connection) plugin(r *reader) error {
	name, err := r.Name()
	if err == nil && name != plugin {
		err = &pgwire.Error{
			SQLState: "58P01", Message: fmt.Sprintf("could not access file %q: No such file or directory",
				name),
			Hint: "The plugin is " + plugin + ".",
		}
	}
	return err
}

// createSlot creates a slot that is positioned after the newest block.
func (s *connection) createSlot(
	ctx context.Context, one Slot, snapshot string, out pgwire.RowWriter,
) error {
	now, err := s.host.Node.Newest(ctx, 0)
	if err != nil {
		return err
	}
	if snapshot == snapshotUse {
		if err := s.host.ReadAsOf(ctx, now.Height()); err != nil {
			return err
		}
	}
	one.Kept = End(now.Height())
	if err := s.Store.createSlot(one); err != nil {
		return err
	}
	name := ""
	if snapshot == snapshotExport {
		name = snapshotName(now.Height())
	}
	return out.Row(texts(one.Name, one.Kept.String(), name, plugin))
}

func (s *connection) drop(r *reader) (*action, error) {
	name, err := r.Name()
	if err != nil {
		return nil, err
	}
	r.Word("wait") // ignored: a slot is free as soon as its client disconnects
	return &action{tag: "DROP_REPLICATION_SLOT", run: func(context.Context, pgwire.RowWriter) error {
		return s.Store.dropSlot(name, s.role, s.pid)
	}}, r.End()
}

// read parses READ_REPLICATION_SLOT, which returns the position of a slot. PostgreSQL supports it
// only for physical slots.
func (s *connection) read(r *reader) (*action, error) {
	name, err := r.Name()
	if err != nil {
		return nil, err
	}
	a := &action{
		tag: "READ_REPLICATION_SLOT", columns: columns("slot_type", "restart_lsn", "restart_tli"),
	}
	a.columns[2].Type = value.Of(value.Int8)
	a.run = func(_ context.Context, out pgwire.RowWriter) error {
		row := texts("", "", "")
		if one := s.Store.slot(name); one != nil {
			row = append(texts("logical", one.Kept.String()), value.NewInt8(1))
		}
		return out.Row(row)
	}
	return a, r.End()
}

func (s *connection) start(r *reader) (*action, error) {
	if !r.Word("slot") {
		return nil, unsupported("physical replication is not supported",
			"Use START_REPLICATION SLOT ... LOGICAL.")
	}
	name, err := r.Name()
	if err != nil {
		return nil, err
	}
	if !r.Word("logical") {
		return nil, unsupported("physical replication is not supported", "")
	}
	text, err := r.value(parse.Number)
	if err != nil {
		return nil, err
	}
	from, err := parseLSN(text)
	if err != nil {
		return nil, err
	}
	var of []string
	version := false
	err = r.options(func(name, value string) (err error) {
		switch name {
		case "proto_version":
			version = true
			return checkVersion(value)
		case "publication_names":
			of, err = names(value)
			return err
		case "messages", "streaming", "two_phase", "origin": // ignored: these never occur in Weir
		case "binary":
			if value != "false" && value != "off" && value != "0" {
				return unsupported("values are sent as text", "Leave out the option binary.")
			}
		default:
			return &pgwire.Error{
				SQLState: "42601", Message: fmt.Sprintf("unrecognized pgoutput option: %s", name),
			}
		}
		return nil
	})
	switch {
	case err != nil:
		return nil, err
	case !version:
		return nil, &pgwire.Error{SQLState: "22023", Message: "option \"proto_version\" missing"}
	case len(of) == 0:
		return nil, &pgwire.Error{SQLState: "22023", Message: "option \"publication_names\" missing"}
	}
	return &action{
		tag: "START_REPLICATION",
		stream: func(ctx context.Context, begin func() (pgwire.Peer, error)) error {
			return s.follow(ctx, begin, name, from, of)
		},
	}, r.End()
}

// checkVersion accepts the pgoutput protocol versions of PostgreSQL 15. They are equivalent here,
// because Weir never streams a transaction before it is committed.
func checkVersion(text string) error {
	n, err := strconv.Atoi(text)
	if err != nil || n < 1 || n > 3 {
		return unsupported(fmt.Sprintf("client sent proto_version=%s, but server supports 1 to 3", text),
			"")
	}
	return nil
}

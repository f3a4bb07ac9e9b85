package abcisim

import (
	"fmt"
	"strings"

	"github.com/cockroachdb/datadriven"

	"weir/app/tx"
	weirv1 "weir/proto/weir/v1"
	"weir/stream/sql"
)

func (x *Script) sideEffect(d *datadriven.TestData) string {
	if d.Cmd == "lock" {
		return x.lock(d)
	}
	return x.notify(d)
}

// lock sends an advisory lock operation, in one transaction with any statements in the input.
func (x *Script) lock(d *datadriven.TestData) string {
	x.options(d)
	step := tx.LockStep{Lock: tx.Lock{Pair: d.HasArg("pair"), Shared: d.HasArg("shared")}}
	var session, action string
	d.ScanArgs(x.t, "key", &step.Key)
	d.ScanArgs(x.t, "session", &session)
	d.ScanArgs(x.t, "do", &action)
	_, _ = fmt.Sscan(session, &step.Session)
	step.Action = weirv1.LockAction(weirv1.LockAction_value["LOCK_ACTION_"+strings.ToUpper(action)])
	ops := (&tx.Beside{Locks: []tx.LockStep{step}}).Ops()
	raws, err := sql.Parse(d.Input)
	if err != nil {
		return describe(err)
	}
	for _, r := range raws {
		ops = append(ops, tx.StatementAlong(r.Text, nil))
	}
	return x.Send(ops, nil)
}

// notify sends a notification on a channel, and returns it as nodes deliver it to listeners.
func (x *Script) notify(d *datadriven.TestData) string {
	x.options(d)
	m := tx.Message{Payload: d.Input, Session: 7}
	d.ScanArgs(x.t, "channel", &m.Channel)
	out := x.Send((&tx.Beside{Messages: []tx.Message{m}}).Ops(), nil)
	if res := x.LastBlock.Txs[0]; res.Rejected == nil {
		sent := res.Ops[0].Said
		out += fmt.Sprintf("%s: %s, from session %d\n", sent.Channel, sent.Payload, sent.Session)
	}
	return out
}

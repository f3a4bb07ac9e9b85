package upgrade

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"net/http"
	"slices"
	"strings"

	"weir/client/api"
)

// Outdated returns the views whose results the corrections up to the plan's version can change,
// and the objects that lose readers.
func (u *Upgrader) Outdated(ctx context.Context, p *Plan) (*api.Outdated, error) {
	if !votes(p.From) {
		return u.outdated(ctx, p.To, u.GovernRole)
	}
	org, err := u.Organisation(ctx)
	if err != nil {
		return nil, err
	}
	return u.outdated(ctx, p.To, org)
}

func (u *Upgrader) outdated(ctx context.Context, version uint32, role string) (
	*api.Outdated, error,
) {
	list, err := u.Client.Outdated(ctx, version, role)
	// An unknown route has the same SQLSTATE as an unknown object.
	if e, ok := errors.AsType[*api.Error](err); ok && e.Status == http.StatusNotFound &&
		(e.SQLState != "42704" || strings.Contains(e.Message, "no such route")) {
		return nil, fmt.Errorf("%s is not a full node of this release: install the release on it first",
			u.Client.Node())
	}
	return list, err
}

// Views is the outcome of ReplaceViews.
type Views struct {
	Replaced []string             `json:"replaced"`
	Left     []api.OutdatedObject `json:"left"`
}

// ReplaceViews replaces the outdated views that have no obstacle, inputs first, and waits until
// they have their new results. One replacement can remove the obstacle of another, or change what
// another would do, so the node is asked again until none is left to try.
func (u *Upgrader) ReplaceViews(ctx context.Context) (*Views, error) {
	out := &Views{Replaced: []string{}}
	refusals := map[string]string{} // of each view that has been tried; "" if there was none
	var queue []api.OutdatedObject
	err := u.poll(ctx, func() (progress, error) {
		if busy, err := u.backfilling(ctx); busy || err != nil {
			return waiting, err
		}
		if len(queue) == 0 {
			org, err := u.Organisation(ctx)
			if err != nil {
				return waiting, err
			}
			list, err := u.outdated(ctx, 0, org)
			if err != nil {
				return waiting, err
			}
			out.Left = list.Objects
			if queue = nextViews(out.Left, refusals); len(queue) == 0 {
				return finished, nil
			}
		}
		view := queue[0]
		queue = queue[1:]
		refusal, err := u.replace(ctx, view)
		if err != nil {
			queue = nil
		} else if refusals[view.Name] = refusal; refusal == "" {
			out.Replaced = append(out.Replaced, view.Name)
		}
		return working, err
	})
	for i, view := range out.Left {
		out.Left[i].Obstacle = cmp.Or(view.Obstacle, refusals[view.Name])
		if at := slices.Index(out.Replaced, view.Name); at >= 0 { // its new query has stopped
			out.Replaced = slices.Delete(out.Replaced, at, at+1)
		}
	}
	return out, err
}

// nextViews returns the views to replace before the node is asked again. They end with the first
// plain view, which replaces the materialized views over it too.
func nextViews(outdated []api.OutdatedObject, tried map[string]string) (list []api.OutdatedObject) {
	for _, view := range outdated {
		if _, done := tried[view.Name]; done || view.Obstacle != "" {
			continue
		}
		if list = append(list, view); view.Kind == "view" {
			break
		}
	}
	return list
}

// replace replaces a view, or returns the reason for which the network has refused that.
func (u *Upgrader) replace(ctx context.Context, view api.OutdatedObject) (refusal string, _ error) {
	_, signer, err := u.signer(ctx)
	if err != nil {
		return "", err
	}
	u.report("replacing %s", view.Name)
	_, err = signer.Exec(ctx, view.SQL)
	if _, refused := errors.AsType[*api.Error](err); refused && !unavailable(err) {
		return "the network has refused the statement: " + err.Error(), nil
	}
	return "", err
}

// backfilling reports whether replacements are under way that will end by themselves.
func (u *Upgrader) backfilling(ctx context.Context) (bool, error) {
	rows, err := u.query(ctx, "SELECT schema || '.' || name, next FROM weir_views "+
		"WHERE next IS NOT NULL OR reason = 'HANDOVER' ORDER BY 1")
	// A new query that is live waits for others, which may be suspended.
	stalled := slices.ContainsFunc(rows, func(r []string) bool {
		return strings.HasPrefix(r[1], "suspended")
	})
	var names []string
	for _, r := range rows {
		if !stalled || strings.HasPrefix(r[1], "backfilling") {
			names = append(names, r[0])
		}
	}
	if len(names) > 0 {
		u.report("backfilling %s", strings.Join(names, ", "))
	}
	return len(names) > 0, err
}

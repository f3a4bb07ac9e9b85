package private

import (
	"weir/app"
	"weir/app/registry"
)

// Mirror yields the news for a database whose blocks do not come from its stream, as in a test
// network. The zero value is that of a new database, and a copy continues independently.
type Mirror struct{ at Position }

// News returns what the next block must learn from a state of the network.
func (m *Mirror) News(network *app.Snapshot, db *registry.Database) (*registry.News, error) {
	src, err := newSource(network, db.Stream)
	if err != nil {
		return nil, err
	}
	f, epoch := &Follower{db: db, at: &m.at}, src.Epoch(db.ID, db.Epoch)
	f.enter(epoch) // which replaces the map that copies share
	m.at.Mirrored, m.at.Network = m.at.Network, network.Height()
	return f.news(src, epoch), nil
}

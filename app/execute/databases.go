package execute

import (
	"bytes"

	"weir/app/members"
	"weir/app/registry"
	"weir/app/replicated"
	"weir/app/statement"
	"weir/app/units"
	"weir/internal/invariant"
	"weir/protocol/feature"
	"weir/stream/catalog"
	"weir/stream/sql"
)

// entryColumns are those of the stream of a private database. Package node/private reads them by
// position.
const entryColumns = "(kind smallint NOT NULL, epoch integer NOT NULL, more boolean NOT NULL, " +
	"data bytea NOT NULL)"

// Mirror applies what a block of a private database learns from its network.
func (b *blockMaintenance) Mirror(news *registry.News) {
	b.x.Rules, b.proposed = b.x.Rules.In(news.Name), b.proposed.In(news.Name)
	b.s.Registry = news.Registry
	secrets, key := b.s.System(units.KindSecrets), []byte(registry.MaskKey)
	if news.Mask != nil && !bytes.Equal(secrets.Get(key), news.Mask) {
		secrets.Set(key, news.Mask)
	}
	b.changeMembers(func(s *members.State) { s.Mirror(news) })
}

// updateRegistry follows all statements of a network's block.
func (b *blockMaintenance) updateRegistry() {
	if !b.x.Rules.Supports(feature.PrivateDatabases) || !(registry.Registry{Overlay: b.auth}).Used() {
		return
	}
	before := replicated.NewOverlay(b.ledger.Reader(units.System(units.KindAuth)))
	b.s.Members().UpdateRegistry(registry.Registry{Overlay: before}, entryStreams{b})
}

// entryStreams implements members.Streams.
type entryStreams struct{ b *blockMaintenance }

func (e entryStreams) Create(name string) uint32 {
	b := e.b
	b.flush()
	stmt, rej := statement.Bind("CREATE STREAM entries "+entryColumns, catalog.New(),
		b.s.Binding(b.s.Network()))
	invariant.Check(rej == nil, "the declaration of %s is refused: %v", name, rej)
	def := stmt.(*sql.CreateStream).Relation
	def.Name, def.SQL = name, "CREATE STREAM "+name+" "+entryColumns
	b.x.Catalog = b.x.Catalog.Clone()
	for _, r := range b.x.Catalog.CreateSystem(def) {
		b.Define(r)
	}
	return def.ID
}

func (e entryStreams) Drop(id uint32) {
	b := e.b
	b.flush()
	cat := b.x.Catalog.Clone()
	gone, err := cat.Drop(id)
	if err != nil { // a plain view can name it without any privilege
		return
	}
	b.x.Catalog = cat
	for i := range gone {
		b.Forget(gone[len(gone)-1-i])
	}
}

func (e entryStreams) Forget(id uint32, before uint64) bool {
	e.b.flush()
	return e.b.retention.ExpireBefore(id, before)
}

package execute

import (
	"weir/app/members"
	"weir/protocol/feature"
)

// syncOrgSchemas updates the schemas of organisations at the end of a block that has written to
// weir_orgs.
func (b *Block) syncOrgSchemas() {
	def := b.x.Catalog.Lookup(members.Orgs.Name)
	if !b.x.Rules.Supports(feature.Schemas) || def == nil || !b.s.Written(def.ID) {
		return
	}
	cat := b.x.Catalog.Clone()
	b.s.Schemas().SyncOrgSchemas(cat, b.s.Names(), b.x.Rules)
	b.x.Catalog = cat
}

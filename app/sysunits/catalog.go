package sysunits

import (
	"encoding/binary"
	"fmt"

	"weir/app/units"
	"weir/stream/catalog"
)

// Scanner visits the entries with lo <= key < hi, in key order, until visit returns false.
type Scanner interface {
	Scan(lo, hi []byte, visit func(key, value []byte) bool)
}

// Catalog is the decoded content of the catalog unit.
type Catalog struct {
	Schemas   []*catalog.Schema
	Relations []*catalog.Relation
	Functions []*catalog.Function
	Indexes   []*catalog.Index
	Statuses  map[uint32]*catalog.Status
	Plans     map[uint32][]byte // by relation id
	Fills     map[uint32][]byte // backfill cursors by index id: the last key read
}

// ReadCatalog decodes the catalog unit.
func ReadCatalog(r Scanner) (*Catalog, error) {
	c := &Catalog{
		Statuses: map[uint32]*catalog.Status{}, Plans: map[uint32][]byte{}, Fills: map[uint32][]byte{},
	}
	var err error
	r.Scan([]byte{units.Tag}, []byte{units.Tag + 1}, func(key, value []byte) bool {
		if len(key) != 1+4+1 {
			err = fmt.Errorf("a key of %d bytes", len(key))
		} else {
			err = c.read(binary.BigEndian.Uint32(key[1:]), catalog.LeafKind(key[5]), value)
		}
		return err == nil
	})
	if err != nil {
		return nil, fmt.Errorf("catalog: %w", err)
	}
	return c, nil
}

// Set returns the catalog, with next as the id of the next relation.
func (c *Catalog) Set(next uint32) (*catalog.Catalog, error) {
	return catalog.LoadSchemas(c.Schemas, c.Relations, c.Functions, c.Indexes, next)
}

func (c *Catalog) read(id uint32, kind catalog.LeafKind, value []byte) (err error) {
	switch kind {
	case catalog.LeafDefinition:
		var def *catalog.Relation
		if def, err = catalog.DecodeDefinition(value); err == nil {
			c.Relations = append(c.Relations, def)
		}
	case catalog.LeafFunction:
		var f *catalog.Function
		if f, err = catalog.DecodeFunction(value); err == nil {
			c.Functions = append(c.Functions, f)
		}
	case catalog.LeafSchema:
		var s *catalog.Schema
		if s, err = catalog.DecodeSchema(value); err == nil {
			c.Schemas = append(c.Schemas, s)
		}
	case catalog.LeafIndex:
		var def *catalog.Index
		if def, err = catalog.DecodeIndex(value); err == nil {
			c.Indexes = append(c.Indexes, def)
		}
	case catalog.LeafIndexFill:
		c.Fills[id], err = catalog.DecodeIndexFill(value)
	case catalog.LeafStatus:
		c.Statuses[id], err = catalog.DecodeStatus(value)
	case catalog.LeafPlan:
		c.Plans[id] = append([]byte(nil), value...)
	}
	return err
}

// Package bulk keeps loads: rows that come in parts, over many blocks, before their table has them.
//
//	part ─> decoded, judged by the load's own definition ─> a unit of rows that no relation names
//	                                                              │
//	COPY t FROM 'load:...' (app/define) ── the unit becomes the table's rows, or they are inserted
//
// A load has a definition of its own, that of its table or of one that is yet to be made, with new
// storage. So rows are judged as they come (types, NOT NULL, CHECK, keys, UNIQUE), a table that is
// made in the same transaction as its rows needs no rule of its own, and what takes the rows only
// has to see that the table is still the same: Fits.
//
// What it must never do: change a relation; let anybody read a load. Foreign keys get their entries
// here, and are judged when the rows are attached: a parent could come or go until then.
//
// Invariant: the rows of a load have the numbers of their places in it, so the order in which parts
// come changes nothing, and a part that comes twice is refused.
package bulk

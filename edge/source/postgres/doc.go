// Package postgres keeps tables of a running PostgreSQL database in a network, exactly.
//
//	postgres://user@host/shop --> find: its tables, and those of the network
//	                                |
//	     a snapshot of each table --> copy ----> changes, and how far the table is
//	     the slot, from there on  --> follow --> one body for whole transactions
//
// Each table has a place of its own, in the body that changes it: the end of the last transaction
// that is in, and how many changes of the next one are. So what the server sends again is known by
// its place, and a table can join later: its snapshot is newer than the slot, and changes up to it
// are passed over.
//
// One body is under way at a time. The next one may have other tables, and nothing else would keep
// the two in order. A program that was killed may leave a body under way too: the first transaction
// in it is also the first one that is read again, and its lane takes one of them.
//
// A copy that was cut short begins anew with a newer snapshot. Both sides are read in the order of
// their keys then, and only differences are sent.
//
// It must never publish a table on which PostgreSQL would then refuse UPDATE and DELETE, which it
// does where the table or one of its partitions has no usable replica identity.
package postgres

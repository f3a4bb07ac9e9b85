package pgwire

import (
	"weir/node/pgwire/format"
	"weir/stream/value"
)

// Aliases for the types of package format that appear in this package's API.
type (
	Column     = format.Column
	CopyFormat = format.CopyFormat
	Error      = format.Error
)

// The OIDs of the types that occur only in the system catalogs.
const (
	OIDOid       = format.OIDOid
	OIDOids      = format.OIDOids
	OIDName      = format.OIDName
	OIDNames     = format.OIDNames
	OIDChar      = format.OIDChar
	OIDChars     = format.OIDChars
	OIDXid       = format.OIDXid
	OIDRecords   = format.OIDRecords
	OIDVector    = format.OIDVector
	OIDOidVector = format.OIDOidVector
)

// OID returns the pg_type OID of a type.
func OID(t value.Type) uint32 { return format.OID(t) }

// NamedOID returns the OID of the domain or row type with a catalog id.
func NamedOID(id uint32) uint32 { return format.NamedOID(id) }

// TypeModifier returns the atttypmod of a type.
func TypeModifier(t value.Type) int32 { return format.TypeModifier(t) }

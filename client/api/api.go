package api

import (
	"crypto/sha256"
	"encoding/hex"
	"fmt"
	"time"
)

// The paths of the API.
const (
	PathTx      = "/v1/tx"
	PathStatus  = "/v1/status"
	PathAppHash = "/v1/apphash"
	PathQuery   = "/v1/query"
	PathProve   = "/v1/prove"
	// PathConsistency takes ?stream= and ?from=, a height.
	PathConsistency = "/v1/consistency"
	PathRelation    = "/v1/relation"
	// PathAbove takes ?height= and, for another root than genesis, ?trust=, a height.
	PathAbove  = "/v1/above"
	PathReport = "/v1/report"
	PathLane   = "/v1/lane"
	PathEvents = "/v1/events"
	// PathHeaders takes ?height=.
	PathHeaders = "/v1/headers"
	// PathMembership is only below a private database. It takes ?address=, and no credentials.
	PathMembership = "/v1/membership"
	// PathWay takes ?height= and ?trust=, both heights; PathRanges a ranges.Request.
	PathWay    = "/v1/way"
	PathRanges = "/v1/ranges"
	// PathLink takes the position of a link in another network, and returns its next message.
	PathLink = "/v1/link"
	// PathCosignatures takes ?height=, and PathHeaderLog also ?from=.
	PathCosignatures = "/v1/cosignatures"
	PathHeaderLog    = "/v1/header-log"
)

// ParamWake asks an idle private database for a recent header, at PathStatus and PathWay.
const ParamWake = "wake"

// Hex is a byte string written as lower-case hexadecimal digits.
type Hex []byte

// String returns the digits.
func (h Hex) String() string { return hex.EncodeToString(h) }

// MarshalText writes the digits.
func (h Hex) MarshalText() ([]byte, error) { return []byte(h.String()), nil }

// UnmarshalText reads the digits.
func (h *Hex) UnmarshalText(text []byte) error {
	b, err := hex.DecodeString(string(text))
	if err != nil {
		return fmt.Errorf("hexadecimal digits: %w", err)
	}
	*h = b
	return nil
}

// Error is how every refusal and failure is told. Code is the stable rejection code of the
// transaction rules, 0 where none applies; SQLState is always set; Message is one sentence.
type Error struct {
	Code     uint32 `json:"code"`
	SQLState string `json:"sqlstate"`
	Message  string `json:"message"`
	Detail   string `json:"detail,omitempty"`
	Hint     string `json:"hint,omitempty"`
	// Context has a line for each routine in which the error occurred, innermost first.
	Context string `json:"context,omitempty"`
	// Position is the character of the statement at which it went wrong, from 1; 0: none is known.
	Position int `json:"position,omitempty"`
	// Expected is how many zero bits a stamp needs, if that is why a transaction was refused.
	Expected uint64 `json:"expected,omitempty"`
	// Status is the HTTP status that carries the error; it is not part of the body. 0 lets the
	// server choose 422.
	Status int `json:"-"`
}

// Error renders the message with its SQLSTATE and hint, and from a routine with all its fields.
func (e *Error) Error() string {
	text := fmt.Sprintf("%s (SQLSTATE %s)", e.Message, e.SQLState)
	if e.Hint != "" {
		text += ". " + e.Hint
	}
	if e.Context == "" {
		return text
	}
	if e.Detail != "" {
		text += "\nDETAIL: " + e.Detail
	}
	return text + "\nCONTEXT: " + e.Context
}

// Receipt is the network's final word on one transaction. Code 0 is a success. A rejection has
// the same shape, with Code, SQLState and Message set and Height 0 if it never entered a block.
type Receipt struct {
	// Hash is SHA-256 of the transaction's whole bytes.
	Hash Hex `json:"hash"`
	// Height is the block that holds the transaction; for a resend that of the original.
	Height   int64  `json:"height"`
	Code     uint32 `json:"code"`
	SQLState string `json:"sqlstate,omitempty"`
	Message  string `json:"message,omitempty"`
	Hint     string `json:"hint,omitempty"`
	Expected uint64 `json:"expected,omitempty"` // as in Error
	// Context is set for an error in a routine or a trigger. Other errors have a Detail only if the
	// client may read it.
	Detail  string `json:"detail,omitempty"`
	Context string `json:"context,omitempty"`
	// Operation is the one that was rejected, from 1, if there are several and that is known.
	Operation int `json:"operation,omitempty"`
	// Counts has the number of rows that each statement has changed. A resend omits it.
	Counts []int64 `json:"counts,omitempty"`
	// Resend says that the rows were in already and this is their original receipt.
	Resend bool `json:"resend,omitempty"`
	// FirstOffset is the stream offset of the first row, for a body with one Append.
	FirstOffset *uint64 `json:"first_offset,omitempty"`
	// Late and Rejected are how many rows of signed batches stand in <stream>_late and
	// <stream>_rejected, not in the stream. A node leaves them out that no longer has the rows.
	Late     uint64 `json:"late,omitempty"`
	Rejected uint64 `json:"rejected,omitempty"`
	// Reasons count the rejected rows by the words of weir_reason, such as NOT_NULL.
	Reasons map[string]uint64 `json:"reasons,omitempty"`
	// OnTimeFrom is set where rows are late because their producer has only begun, or begun again,
	// and others are further on: rows from this time on would have been on time.
	OnTimeFrom *time.Time `json:"on_time_from,omitempty"`
	// Notices are what the node tells of statements that it has applied.
	Notices []Notice `json:"notices,omitempty"`
}

// Notice is a message that does not stop a statement.
type Notice struct {
	SQLState string `json:"sqlstate"`
	Message  string `json:"message"`
	Hint     string `json:"hint,omitempty"`
	// Severity, such as NOTICE or WARNING, and Detail are set by RAISE.
	Severity string `json:"severity,omitempty"`
	Detail   string `json:"detail,omitempty"`
}

// Err returns the rejection as an error, nil for a success.
func (r *Receipt) Err() error {
	if r.Code == 0 {
		return nil
	}
	return &Error{
		Code: r.Code, SQLState: r.SQLState, Message: r.Message, Hint: r.Hint, Expected: r.Expected,
		Detail: r.Detail, Context: r.Context,
	}
}

// Origin returns the hash to which sealed values are bound. A successor network keeps it.
func (s *Status) Origin() Hex {
	if len(s.OriginHash) > 0 {
		return s.OriginHash
	}
	return s.GenesisHash
}

// Status says who a node is and how far it has come.
type Status struct {
	ChainID     string    `json:"chain_id"`
	GenesisHash Hex       `json:"genesis_hash"` // SHA-256 of genesis.json's exact bytes
	Height      int64     `json:"height"`       // last committed block
	AppHash     Hex       `json:"app_hash"`     // after that block
	BlockTime   time.Time `json:"block_time"`
	// OriginHash is set by a successor network: the genesis hash of its oldest predecessor.
	OriginHash Hex `json:"origin_hash,omitempty"`
	// Network is set by a private database: the chain id of its network.
	Network string `json:"network,omitempty"`
	// Header is HEIGHT:HASH of the newest header, which a node that joins or a verifier can trust.
	Header     string `json:"header,omitempty"`
	Validator  Hex    `json:"validator"` // consensus address of this node's key
	Moniker    string `json:"moniker"`
	Peers      int    `json:"peers"`
	CatchingUp bool   `json:"catching_up"`
	// Joining is there while the node restores a snapshot of its peers, or waits for one.
	Joining *Joining `json:"joining,omitempty"`
	Version string   `json:"version"`
	// ProtocolVersion is the version of the rules at Height; 0 from a node that does not say.
	ProtocolVersion int64 `json:"protocol_version"`
	// SessionsPort is where the node takes connections of PostgreSQL clients; 0 if it takes none.
	SessionsPort int `json:"sessions_port,omitempty"`
	// CheckpointHeight is the last durable checkpoint; a restart re-executes from there.
	CheckpointHeight int64 `json:"checkpoint_height"`
	// PoolTxs and PoolBytes are what waits in this node's pool.
	PoolTxs   int   `json:"pool_txs"`
	PoolBytes int64 `json:"pool_bytes"`
	// OldestHeight is the lowest height that can still be read; OldestBlock the lowest stored
	// block.
	OldestHeight int64 `json:"oldest_height"`
	OldestBlock  int64 `json:"oldest_block"`
	// Disk is what the node's data takes on disk, by part.
	Disk []DiskPart `json:"disk"`
	// Cache is how the cache of the ledger's pages stands.
	Cache CacheStatus `json:"cache"`
	// NodeID is the ID of the node's peer address, ID@HOST:PORT.
	NodeID string `json:"node_id,omitempty"`
	// Connections are the peers that Peers counts.
	Connections []Peer `json:"connections,omitempty"`
	// RoundTripSeconds is the recent duration of a round trip to a quorum; 0 if it is unknown.
	RoundTripSeconds float64 `json:"round_trip_seconds,omitempty"`
	// ViewState is where the state of views is; nil from a release that has all of it in memory.
	ViewState *ViewState `json:"view_state,omitempty"`
	// Signer is there if the node's validator key is in a remote signer.
	Signer *Signer `json:"signer,omitempty"`
}

// History identifies the blocks in which heights count. For a network that is its genesis hash. A
// private database keeps its own in a successor network, which may have lost its last blocks.
func (s *Status) History() Hex {
	if s.Network == "" {
		return s.GenesisHash
	}
	hash := sha256.Sum256(append([]byte(s.Network), s.GenesisHash...))
	return hash[:]
}

// Signer is the state of a node's remote signer.
type Signer struct {
	Up      bool   `json:"up"`                // it is connected, and did not fail the last request
	Problem string `json:"problem,omitempty"` // why it is not up
}

// Joining is how far a node has come that restores a snapshot.
type Joining struct {
	Height uint64 `json:"height"` // of the snapshot
	Chunks uint32 `json:"chunks"`
	Done   uint32 `json:"done"` // chunks that are verified and restored
	// Waits is what the node waits for, empty while it goes on.
	Waits string `json:"waits,omitempty"`
}

// DiskPart is one part of what a node's data takes on disk.
type DiskPart struct {
	Part  string `json:"part"`
	Bytes uint64 `json:"bytes"`
}

// CacheStatus is how the cache of the ledger's pages stands.
type CacheStatus struct {
	Pages  int    `json:"pages"`
	Bytes  int    `json:"bytes"`
	Budget int    `json:"budget"`
	Loads  uint64 `json:"loads"` // pages read from the store since the start
}

// ViewState is where a node has the state of all views, in bytes as it takes them in memory.
type ViewState struct {
	Memory int64 `json:"memory"`
	Held   int64 `json:"held"`   // of Memory: what cannot leave before the next checkpoint
	Disk   int64 `json:"disk"`   // not in memory
	Budget int64 `json:"budget"` // of Memory; 0: no limit
	// Reads counts the chunks read from disk since the start, and WaitSeconds how long that took.
	Reads       uint64  `json:"reads"`
	WaitSeconds float64 `json:"wait_seconds"`
	// NearLimit names the views that keep four fifths of the state that they may, or more.
	NearLimit []string `json:"near_limit,omitempty"`
}

// AppHash is the state's hash after one block.
type AppHash struct {
	Height  int64 `json:"height"`
	AppHash Hex   `json:"app_hash"`
}

// Header is a signed header, with what else a joining node needs of its height. Nothing of it is to
// be believed: the node verifies it under a header that it trusts.
type Header struct {
	ChainID string `json:"chain_id"`
	Oldest  int64  `json:"oldest"` // the lowest block that the node has
	Newest  int64  `json:"newest"`
	// LightBlock and Parameters are CometBFT's LightBlock and ConsensusParams, in its encoding.
	LightBlock []byte `json:"light_block"`
	Parameters []byte `json:"parameters"`
}

// Reported is the answer to two headers that contradict each other.
type Reported struct {
	// Guilty are the addresses of the validators who signed the one that is not of the network.
	Guilty []Hex `json:"guilty"`
}

// SQL is the body of a query or of a request for evidence.
type SQL struct {
	SQL string `json:"sql"`
}

// Column names one column of an answer and its SQL type as PostgreSQL prints it.
type Column struct {
	Name string `json:"name"`
	Type string `json:"type"`
}

// Result is a query's answer as of Height. A row has one text per column, nil for NULL, in
// PostgreSQL's output format.
type Result struct {
	Columns []Column    `json:"columns"`
	Rows    [][]*string `json:"rows"`
	Height  int64       `json:"height"`
	Notices []string    `json:"notices,omitempty"`
	// Linearizable confirms that the node has honored ParamLinearizable.
	Linearizable bool `json:"linearizable,omitempty"`
	// Roles says of each column whether it is a key, and how it combines over rows. See ParamRoles.
	Roles []string `json:"roles,omitempty"`
}

// ParamRoles, set to true, asks for Result.Roles.
const ParamRoles = "roles"

// How current the answer to a query, or its proof, has to be, and how a node says that it lags.
const (
	ParamMaxLag       = "max_lag"      // URL parameter: as the setting weir.max_lag
	ParamLinearizable = "linearizable" // URL parameter: as the setting weir.linearizable
)

// RelationColumn is one visible column of a stored relation.
type RelationColumn struct {
	Name    string `json:"name"`
	Type    string `json:"type"` // as PostgreSQL prints it: "numeric(10,2)"
	NotNull bool   `json:"not_null"`
	// Watermark: the column is an event time of a stream.
	Watermark bool `json:"watermark,omitempty"`
	// Generated is the expression of a generated column of a stream, as hexadecimal digits of its
	// canonical encoding. The sender of a row computes it.
	Generated string `json:"generated,omitempty"`
	// Computed marks a generated column of a table. Validators compute it, whatever a row has there.
	Computed bool `json:"computed,omitempty"`
	// HasDefault is set if INSERT gives the column a default. A signed row does not get it.
	HasDefault bool `json:"has_default,omitempty"`
	// HiddenBefore is the number of dropped or hidden columns before this one. Added to its index, it
	// gives a number that never changes.
	HiddenBefore uint16 `json:"hidden_before,omitempty"`
}

// Relation describes a stream, table or view: what a writer needs to encode rows for it.
type Relation struct {
	ID      uint32           `json:"id"`
	Name    string           `json:"name"`
	Kind    string           `json:"kind"`    // "stream", "table" or "view"
	Version uint32           `json:"version"` // schema version, named in every batch
	Columns []RelationColumn `json:"columns"`
	Key     []int            `json:"key"` // indexes into Columns; empty without a key
	// Storage identifies the rows for the positions of producers. It changes when they are truncated.
	Storage uint64 `json:"storage,omitempty"`
	// Corrections: it is a stream whose rows can be retracted, so its changes are not only insertions.
	Corrections bool `json:"corrections,omitempty"`
	// BatchRows, if set, is the number of rows beyond which a batch may need more work than a block
	// has, because of the table's indexes and constraints.
	BatchRows int `json:"batch_rows,omitempty"`
	// WideNumerics is set if the network accepts numerics of more than 38 digits, NaN and infinities.
	WideNumerics bool `json:"wide_numerics,omitempty"`
}

// Lane is the state of one (role, writer, relation). A lane that never was has LastSeq 0.
type Lane struct {
	// LastSeq is the sequence number of the last row that is in; the next batch begins one above.
	LastSeq uint64 `json:"last_seq"`
	// LastPayloadHash is the hash of the last batch's payload, which the next batch names.
	LastPayloadHash Hex `json:"last_payload_hash,omitempty"`
	// Height is the block as of which this is so; 0 from a node that does not say.
	Height int64 `json:"height,omitempty"`
}

// LaneID names a lane; Relation is the relation's name.
type LaneID struct {
	Role, Writer, Relation string
}

// Block is one event of the block feed.
type Block struct {
	Height  int64     `json:"height"`
	AppHash Hex       `json:"app_hash"`
	Time    time.Time `json:"time"`
	Txs     int       `json:"txs"`
	// What follows is missing from a node that does not say.

	Rows     int64 `json:"rows,omitempty"`     // that its transactions brought into streams
	Hash     Hex   `json:"hash,omitempty"`     // of its header
	Proposer Hex   `json:"proposer,omitempty"` // address
	// Signed are the addresses of who signed the block before, as this block records it.
	Signed []Hex `json:"signed,omitempty"`
	// Proven are the addresses of who signed the header that proves AppHash, from a light node.
	Proven []Hex `json:"proven,omitempty"`
}

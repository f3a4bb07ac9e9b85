package api

// The endpoints with which an application is changed. None of them changes anything.
const (
	// PathDefinitions returns Definitions. It takes ?schema=NAME,NAME, by default all schemas.
	PathDefinitions = "/v1/definitions"
	// PathPlan returns the Plan for an Application.
	PathPlan = "/v1/plan"
	// PathPreview returns the Preview for a PreviewRequest.
	PathPreview = "/v1/preview"
	// PathOutdated returns Outdated. It takes ?version=N, by default that of the network, and
	// ?role=NAME, who would replace the views.
	PathOutdated = "/v1/outdated"
)

// Outdated lists the views whose results a correction of a protocol version can change, and the
// functions through which it reaches them. Each comes after those that it uses.
type Outdated struct {
	Height  int64            `json:"height"`
	Objects []OutdatedObject `json:"objects"`
	// Closed are the objects that lose readers in the upgrade to that version.
	Closed []ClosedObject `json:"closed,omitempty"`
	// Incomplete are the views with failed rows, on which that upgrade sets on_error = 'warn'.
	Incomplete []string `json:"incomplete,omitempty"`
	// Unlinked are the tables whose foreign keys to joint tables that upgrade drops.
	Unlinked []string `json:"unlinked,omitempty"`
}

// ClosedObject is a relation, a sequence, a model or a definer that an upgrade makes private.
type ClosedObject struct {
	Name  string `json:"name"` // as a statement writes it
	Owner string `json:"owner"`
	// Roles can read it now, but not afterwards. Anonymous is set if that is so without a role too.
	Roles     []string `json:"roles"`
	Anonymous bool     `json:"anonymous"`
	// SQL grants it to all roles that can read it now. It is "" if Roles is empty.
	SQL string `json:"sql,omitempty"`
}

// OutdatedObject is a view or a function that keeps the meaning of an earlier protocol version.
type OutdatedObject struct {
	Name  string `json:"name"` // as a statement writes it
	Kind  string `json:"kind"`
	Owner string `json:"owner"`
	// SQL replaces the object by its own text.
	SQL string `json:"sql"`
	// Obstacle says why SQL needs a decision or another signer. It is "" if the role can run it, and
	// that loses nothing.
	Obstacle string `json:"obstacle,omitempty"`
}

// Definitions is the SQL that defines the objects of some schemas.
type Definitions struct {
	Height  int64        `json:"height"`
	Objects []Definition `json:"objects"`
	// Omitted names the objects of these schemas that a folder of SQL cannot define.
	Omitted []string `json:"omitted,omitempty"`
}

// Definition is the statements that create an object with its indexes, policies and privileges.
type Definition struct {
	Schema string `json:"schema"`
	Name   string `json:"name"` // without schema, quotes or parameters
	Kind   string `json:"kind"`
	SQL    string `json:"sql"`
}

// Application is a folder of SQL.
type Application struct {
	Files []SourceFile `json:"files,omitempty"`
	// Renames has the ALTER ... RENAME statements that lead to the names in Files.
	Renames *SourceFile `json:"renames,omitempty"`
	// Schemas are to be made equal to the files. By default, these are all that the files define.
	Schemas []string `json:"schemas,omitempty"`
	// Role would apply the plan. It defaults to the caller's, or the organisation of the node.
	Role string `json:"role,omitempty"`
}

// SourceFile is a file of an Application.
type SourceFile struct {
	Path string `json:"path"`
	Text string `json:"text"`
}

// Plan is the statements that would make a network equal to an Application.
type Plan struct {
	Height  int64    `json:"height"`
	Schemas []string `json:"schemas"`
	// Role runs the statements. With Approvals, it is the joint role for which they are proposed.
	Role       string             `json:"role"`
	Statements []PlannedStatement `json:"statements"`
	Affected   []Affected         `json:"affected,omitempty"`
	Approvals  []Approval         `json:"approvals,omitempty"`
	// Unsettled names the views whose new query, from an earlier change, has yet to take effect.
	Unsettled []string `json:"unsettled,omitempty"`
	// Cancels lists the proposals that the statements would make lapse.
	Cancels []Lapse `json:"cancels,omitempty"`
	// Public lists what every role can read or call in the schemas, once they equal the folder.
	Public []PublicAccess `json:"public,omitempty"`
	// Blocks estimates how long the statements and their backfills take.
	Blocks int64 `json:"blocks"`
	// From, Next and To are digests of the definitions: now, after the statements that are not
	// deferred, and in the folder.
	From string `json:"from"`
	Next string `json:"next"`
	To   string `json:"to"`
}

// PlannedStatement is a statement of a Plan. Those that are not deferred form one transaction.
type PlannedStatement struct {
	SQL    string `json:"sql"`
	Object string `json:"object"`
	// Deferred is set if it must wait for the others. It has not been tried, and is planned again
	// once they have taken effect.
	Deferred bool      `json:"deferred,omitempty"`
	Rebuilds []Rebuild `json:"rebuilds,omitempty"`
	Loses    string    `json:"loses,omitempty"` // what cannot be restored afterwards
}

// PublicAccess is a relation, sequence or routine that PUBLIC can read or call.
type PublicAccess struct {
	Name      string   `json:"name"`
	Privilege string   `json:"privilege"`         // SELECT or EXECUTE
	Columns   []string `json:"columns,omitempty"` // if it can read only these
	Definer   bool     `json:"definer,omitempty"` // the routine runs with its owner's privileges
}

// Rebuild is a relation or index that is computed or checked, with the estimated rows to read.
type Rebuild struct {
	Name string `json:"name"`
	Rows int64  `json:"rows"`
}

// Affected says what a Plan does to something that it does not define anew.
type Affected struct {
	// Kind is "view", "link" for a relation that imports rows, or "feed" for the changefeeds, sinks,
	// exports and links of other networks that read the relation.
	Kind   string `json:"kind"`
	Name   string `json:"name"`
	Owner  string `json:"owner"`
	Effect string `json:"effect"`
	Stops  bool   `json:"stops,omitempty"`
}

// Approval is a party that must approve a Plan: an organisation, or Needed of a role's Members.
type Approval struct {
	Party   string   `json:"party"`
	Members []string `json:"members,omitempty"`
	Needed  int      `json:"needed,omitempty"`
}

// PreviewRequest names the change to preview: a Proposal, a script, or the plan of an Application.
type PreviewRequest struct {
	Application
	Proposal int64  `json:"proposal,omitempty"`
	SQL      string `json:"sql,omitempty"`   // runs as Role; if that is joint, as if approved
	Limit    int    `json:"limit,omitempty"` // of the example rows of each relation; 0 means 20
	// UsesOnly asks for nothing but the Uses of a Proposal, which is then not executed.
	UsesOnly bool `json:"uses_only,omitempty"`
}

// Preview is what a change would do to the state at Height, as computed by one node.
type Preview struct {
	Height      int64                `json:"height"`
	Definitions []DefinitionChange   `json:"definitions,omitempty"`
	Relations   []RelationDifference `json:"relations,omitempty"`
	// Effects are the changes that are neither definitions nor rows.
	Effects []Effect     `json:"effects,omitempty"`
	Uses    []UsedObject `json:"uses,omitempty"`
	Cancels []Lapse      `json:"cancels,omitempty"`
	// Partial names the relations of which the caller cannot read all rows. If there are any, both
	// sides of Relations are computed as if the other rows did not exist.
	Partial []string `json:"partial,omitempty"`
}

// Effect says what a change does to an object, such as a sequence, besides defining it.
type Effect struct {
	Name   string `json:"name"`
	Kind   string `json:"kind"`
	Effect string `json:"effect"`
}

// UsedObject is an existing object on which a script depends.
type UsedObject struct {
	// Name has the schema, and is in ASCII: a part with unusual characters is quoted and escaped.
	Name  string `json:"name"`
	Kind  string `json:"kind"`
	Owner string `json:"owner"`
	Rows  bool   `json:"rows,omitempty"` // the script lapses if they change
}

// Lapse is an open or approved proposal that a change would cancel.
type Lapse struct {
	Proposal int64  `json:"proposal"`
	Cause    string `json:"cause"`
}

// DefinitionChange is the SQL of an object before and after a change, or "" if it does not exist.
type DefinitionChange struct {
	Name   string `json:"name"`
	Kind   string `json:"kind"`
	Before string `json:"before"`
	After  string `json:"after"`
}

// RelationDifference is how the rows of a stream, a table or a view would change.
type RelationDifference struct {
	Name string `json:"name"`
	Kind string `json:"kind"`
	// Change is "created", "dropped", "changed" or "unchanged". It is "hidden" if the caller may not
	// read the relation or its inputs, and "suspended" if it would have no result.
	Change string `json:"change"`
	Reason string `json:"reason,omitempty"` // why it is suspended, or how many rows fail

	ColumnsBefore []Column `json:"columns_before,omitempty"`
	ColumnsAfter  []Column `json:"columns_after,omitempty"`
	// Key has the columns by which rows are matched. Without it, only a single row can count as
	// updated. Rows are compared in the columns that both versions have.
	Key        []string        `json:"key,omitempty"`
	RowsBefore int64           `json:"rows_before"`
	RowsAfter  int64           `json:"rows_after"`
	Inserted   int64           `json:"inserted"`
	Deleted    int64           `json:"deleted"`
	Updated    int64           `json:"updated"`
	Totals     []Total         `json:"totals,omitempty"`
	Rows       []RowDifference `json:"rows,omitempty"`
}

// Total is the sum of a numeric column outside the key, or nil where there is none.
type Total struct {
	Column string  `json:"column"`
	Before *string `json:"before"`
	After  *string `json:"after"`
}

// RowDifference is a row in text format. Before is nil if it is inserted, and After if deleted.
type RowDifference struct {
	Before []*string `json:"before"`
	After  []*string `json:"after"`
}

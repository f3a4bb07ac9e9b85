package api

// Judged is the former name of [RowOutcomes].
//
// Deprecated: Use RowOutcomes.
type Judged = RowOutcomes

// Listed is the former name of [RelationInfo].
//
// Deprecated: Use RelationInfo.
type Listed = RelationInfo

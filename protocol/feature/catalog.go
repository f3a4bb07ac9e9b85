package feature

// The catalog.
const (
	// StorageIDs: a definition has a storage id, which identifies the units that hold its rows.
	StorageIDs Since = 2
	// NameKeys: the catalog unit has keys that map names to ids, in addition to the definitions.
	NameKeys Since = 2
	// LiveParentProofs: a proof that reads <view>_errors also shows that the view is live.
	LiveParentProofs Since = 3
)

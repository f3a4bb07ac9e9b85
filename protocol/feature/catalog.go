package feature

// The catalog. See docs/spec/catalog.md.
const (
	// StorageIDs: a definition has a storage id, which identifies the units that hold its rows.
	StorageIDs Since = 2
	// NameKeys: the catalog unit has keys that map names to ids, in addition to the definitions.
	// Old objects: A proof of a height of version 1 can omit a user's function that replaces a
	// built-in one, such as year.
	NameKeys Since = 2
	// LiveParentProofs: a proof that reads <view>_errors also shows that the view is live.
	LiveParentProofs Since = 3
)

package point

// SearchRows exposes the limit of a search to the external tests.
const SearchRows = searchRows

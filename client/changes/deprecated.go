package changes

// Place is the former name of [Position].
//
// Deprecated: Use Position.
type Place = Position

package library

import "weir/stream/fn"

// Try is TRY_CAST, which package expr evaluates itself (see expr.NewTry).
const Try fn.Func = "try()"

// tryForm describes Try to the code that looks up the properties of any call. It has no signature,
// so it is not among the Functions.
var tryForm = &fn.Form{Name: "try", Hidden: true, Nullable: true}

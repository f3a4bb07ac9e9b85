package feature

// Row-level security. See docs/spec/blinding.md.
const (
	// PolicyQueries: the condition of a policy can have subqueries, user-defined functions and now().
	PolicyQueries Since = 4
	// RoutinesInPolicies: a policy can call functions with queries, also SECURITY DEFINER ones.
	RoutinesInPolicies Since = 5
	// ForcedPolicies: FORCE ROW LEVEL SECURITY applies the policies of a relation to its owner.
	ForcedPolicies Since = 4
	// InvokerViews: a plain view with security_invoker reads with the privileges of its reader.
	InvokerViews Since = 4
)

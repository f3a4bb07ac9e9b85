// Package policy combines the row-level security policies of a relation into the conditions that
// apply to one role, by PostgreSQL's rules: a row must pass at least one permissive policy and all
// restrictive ones.
//
// Enforcement fails closed. The binder puts the condition directly above each scan, and records the
// policies in plan.Scan.Policies. The privilege check, entries.Readers, refuses a restricted role
// any scan that does not record the current policies. Code that knows nothing of policies therefore
// gets no rows.
//
// A condition with subqueries or functions is a catalog.PolicyQuery, which only the binder can turn
// into a plan; see Set.Binding. For any other caller it allows no rows.
//
// The package must never decide who is exempt from policies, or evaluate a condition.
package policy

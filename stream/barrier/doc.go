// Package barrier implements security barriers. They keep the expressions of a statement away from
// the rows that a policy or a plain view hides from its reader, whose values an error or the cost
// of a call would reveal.
//
// Every planner (packages rewrite and optimize, and the executors) already leaves an expression
// that can fail where the query has it. A barrier therefore needs no plan node: [Guard] marks the
// calls that must stay as able to fail. As in PostgreSQL, only the comparisons that [Leakproof]
// lists remain free to move towards the scans, where keys and indexes serve them.
//
// Validators plan without barriers, because the plan of a write determines its metered work. They
// move every call that the function library declares total. [MayFail] tells those for which that is
// observable as an error, so that the statement can be refused.
//
// The package must never decide who may read a relation, or change the result of a plan.
package barrier

package lint

// computedNotices has the messages of the functions whose notices have no literal text. Those with
// nil make errors, or pass on notices that are made elsewhere.
var computedNotices = map[string][]string{
	"app/ddl/detach.go detach": {
		"… no longer depends on what its owner may not read",
		"… loses the foreign keys that need the privilege",
	},
	"app/ddl/policy_dependencies.go settlePoliciesOf": {
		"drop cascades to …", "policy … now allows no rows",
	},
	"app/ddl/revoke.go affectedViews": {
		"materialized view … is suspended: REVOKED", "materialized view … is suspended with its input",
		"view … cannot be read any more",
	},

	"app/sysunits/failed.go Warnings": {"materialized view … has left out … that failed"},

	"light/write/outcome.go lateNotices": {"… late: results that are already final leave …"},
	"node/receipt.go newNotice":          {"… late: results that are already final leave …"},

	"app/routine/host.go Notify": {"the text of RAISE"},
	"node/session/do.go Notify":  {"the text of RAISE"},

	"light/notices.go warn":                       {"… sent … that fail verification"},
	"light/sealed.go open":                        {"… shown as NULL…"},
	"node/commands/explain_row.go Execute":        {"… has lost versions that may have been inputs."},
	"node/pgcatalog/extension.go CreateExtension": {"extension …, skipping"},
	"node/pgwire/clientencoding.go encodeMessage": {"character … has no equivalent in encoding …"},

	"node/pgcatalog/dump_warnings.go Warnings": { // besides those of relationLosses
		"a dump omits …", "a restore computes these generated columns …",
		"no role can restore the objects of all these organisations, …",
	},

	"app/ddl/relation.go checkRevokedRoles": nil, // only in old protocol versions
	"node/receipt.go appendNotices":         nil, // likewise

	"light/write/outcome.go outcome":            nil,
	"node/httpquery/call.go Notice":             nil,
	"node/pgwire/errors.go errorResponse":       nil,
	"node/pgwire/errors.go fatalf":              nil,
	"node/pgwire/login.go fatal":                nil,
	"node/pgwire/login.go recheck":              nil,
	"node/session/errors.go Notices":            nil,
	"node/session/statement.go sendBindNotices": nil,
	"stream/sql/bind/bind.go completeInfo":      nil,
}

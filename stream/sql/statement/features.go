package statement

// Features are the parts of protocol version 3 that change the meaning of a statement. Package
// app/protocol describes each under the same name. The zero value binds as versions 1 and 2 do.
type Features struct {
	RowOrder         bool
	EnumOrder        bool
	SessionZones     bool
	Unicode          bool
	ExactValues      bool
	LongKeys         bool
	CompleteViews    bool
	Histories        bool
	Corrections      bool
	EventTime        bool
	StrictStatements bool
	MoreDML          bool
	MoreDDL          bool
	FlinkSQL         bool
	MeteredPlanning  bool
	Models           bool
	Modules          bool
	MoreFunctions    bool
	Forecasts        bool
	Lineage          bool
	Links            bool
	Policies         bool
	LargeChanges     bool
	LargeValues      bool
}

// AllFeatures returns all features enabled. It is for queries that no validator replays, which can
// therefore use the newest semantics on every network.
func AllFeatures() Features {
	return Features{
		RowOrder: true, EnumOrder: true, SessionZones: true, Unicode: true, ExactValues: true,
		LongKeys: true, CompleteViews: true, Histories: true, Corrections: true, EventTime: true,
		StrictStatements: true, MoreDML: true, MoreDDL: true, FlinkSQL: true, MeteredPlanning: true,
		Models: true, Modules: true, MoreFunctions: true, Forecasts: true, Lineage: true,
		LargeChanges: true, LargeValues: true, Links: true, Policies: true,
	}
}

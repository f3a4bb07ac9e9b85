package aggregates

// The IDs of the functions to which other code refers, because rewrite rules, subqueries or the
// engine treat them specially. Other functions need no constant here, only a number in their
// declaration.
const (
	CountStar      ID = 1 // count(*)
	Count          ID = 2
	Sum            ID = 3
	Min            ID = 4
	Max            ID = 5
	Avg            ID = 6
	BoolAnd        ID = 7
	BoolOr         ID = 8
	BitAnd         ID = 9
	BitOr          ID = 10
	BitXor         ID = 11
	StddevPop      ID = 12
	StddevSamp     ID = 13
	VarPop         ID = 14
	VarSamp        ID = 15
	StringAgg      ID = 16
	ArrayAgg       ID = 17
	FirstValue     ID = 18
	LastValue      ID = 19
	PercentileCont ID = 20
	PercentileDisc ID = 21
	Mode           ID = 22
	SingleValue    ID = 23
	JSONBAgg       ID = 24
	JSONBObjectAgg ID = 25
	CovarPop       ID = 26
	CovarSamp      ID = 27
	Corr           ID = 28
	AnyValue       ID = 29
	MinBy          ID = 30
	MaxBy          ID = 31
	Skewness       ID = 32
	TimeWeighted   ID = 34
	Linreg         ID = 35
	EWMA           ID = 36
	HoltWinters    ID = 37
	Anomaly        ID = 38
)

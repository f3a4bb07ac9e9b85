package regex

// Costs of work other than matching steps, converted to steps of about 20 ns each (see Spent).
const (
	callSteps    = 5   // fixed steps per call
	skippedBytes = 8   // bytes per step when skipping positions at which no match can start
	scannedBytes = 256 // bytes per step when searching for a literal
)

// allowance is the step budget shared by all calls since the last Allow, and the amount used.
type allowance struct{ allowed, spent int }

// Allow gives the following calls a combined budget of n steps. A call that exceeds it fails in the
// same way as one that exceeds MaxSteps, which is the only limit if Allow is never called.
func (m *Matcher) Allow(n int) {
	m.allowance = allowance{allowed: n}
	m.steps = 0
}

// Spent returns the cost in steps of the calls since the last Allow, including the work that Steps
// omits.
func (m *Matcher) Spent() int { return m.spent + m.steps }

// begin prepares the matcher for a new call.
func (m *Matcher) begin(text string) {
	m.spent += m.steps + callSteps
	m.text, m.steps, m.most = text, 0, MaxSteps
	if m.allowed > 0 {
		m.most = min(MaxSteps, m.allowed-m.spent)
	}
}

// scanned charges for searching n bytes for a literal.
func (m *Matcher) scanned(n int) { m.spent += n / scannedBytes }

package sqlshell

// maxHistory is the number of lines in the input history.
const maxHistory = 1000

// history holds the lines that were typed, except empty lines and consecutive duplicates.
type history struct{ lines []string }

// Add implements term.History.
func (h *history) Add(line string) {
	if line == "" || len(h.lines) > 0 && h.lines[len(h.lines)-1] == line {
		return
	}
	h.lines = append(h.lines, line)
	h.lines = h.lines[max(0, len(h.lines)-maxHistory):]
}

// Len implements term.History.
func (h *history) Len() int { return len(h.lines) }

// At implements term.History. Index 0 is the newest line.
func (h *history) At(i int) string { return h.lines[len(h.lines)-1-i] }

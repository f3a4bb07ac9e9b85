package statement

import "strings"

// After SET ROLE, a signed statement begins with exactly SET STATEMENT role = 'name' FOR, ahead of
// its other settings. The parser rejects that setting, so only code that calls CutRole accepts it.
const rolePrefix, roleSuffix = "SET STATEMENT role = '", "' FOR "

// WithRole returns a statement that runs as the given role, or as its signer if role is empty.
func WithRole(text, role string) string {
	if role == "" {
		return text
	}
	return rolePrefix + strings.ReplaceAll(role, "'", "''") + roleSuffix + text
}

// CutRole is the inverse of WithRole. If found is false, rest is text.
func CutRole(text string) (role, rest string, found bool) {
	quoted, ok := strings.CutPrefix(text, rolePrefix)
	for i := 0; ok && i < len(quoted); i++ {
		switch {
		case quoted[i] != '\'':
		case strings.HasPrefix(quoted[i:], "''"):
			i++
		case strings.HasPrefix(quoted[i:], roleSuffix):
			return strings.ReplaceAll(quoted[:i], "''", "'"), quoted[i+len(roleSuffix):], true
		default:
			ok = false
		}
	}
	return "", text, false
}

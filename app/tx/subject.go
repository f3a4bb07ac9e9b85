package tx

import (
	"fmt"
	"strings"
	"unicode"
	"unicode/utf8"

	"weir/internal/txt"
	weirv1 "weir/proto/weir/v1"
)

// MaxSubjectBytes limits the length of a subject, including its organisation.
const MaxSubjectBytes = 256

// SubjectOrg returns the organisation that vouches for a subject, or an error unless the subject
// has the form organisation/name.
func SubjectOrg(subject string) (string, error) {
	org, name, _ := strings.Cut(subject, "/")
	switch {
	case len(subject) > MaxSubjectBytes:
		return "", fmt.Errorf("the subject has %d bytes, but the fixed limit is %d", len(subject),
			MaxSubjectBytes)
	case org == "" || name == "":
		return "", txt.Errorf("the subject %q does not have the form organisation/name", subject)
	case !utf8.ValidString(subject) || strings.ContainsFunc(subject, unicode.IsControl):
		return "", txt.Errorf("the subject %q is not UTF-8, or contains a control character", subject)
	}
	return org, nil
}

// checkSubject validates the subject of a header, if it has one. Loads and governance belong to the
// role, which all its customers share.
func checkSubject(h *weirv1.Header) *Reject {
	if h.GetSubject() == "" {
		return nil
	}
	if _, err := SubjectOrg(h.GetSubject()); err != nil {
		return Rejectf(CodeName, "%v", err)
	}
	for _, op := range h.GetOperations() {
		if op.GetStage() != nil || op.GetImport() != nil || op.GetGovern() != nil {
			return Rejectf(CodeMalformed, "a transaction with a subject cannot load, import or govern")
		}
	}
	return nil
}

// NotForCustomers is the rejection of a command that would affect the other customers of a role.
func NotForCustomers(command string) *Reject {
	rej := RejectSQL("42501",
		"permission denied for "+command+": a customer can only read and write rows")
	rej.Hint = "Connect without a subject."
	return rej
}

package times

import "testing"

// FuzzTemplate checks that MayMatch never excludes a text that Parse accepts.
func FuzzTemplate(f *testing.F) {
	f.Add(`yyyy-mm-dd"T"HH24:MI:SS.USTZH:TZM`, "2026-03-04T05:06:07.5+02:00")
	f.Add("DD Mon YYYY HH12 AM", "04 Mar 2026 05 PM")
	f.Add("IYYY-IW-ID J", "2026-10-3 2461104")
	f.Fuzz(func(t *testing.T, format, text string) {
		template, err := ParseTemplate(format)
		if err != nil {
			return
		}
		if _, err := template.Parse(text); err == nil && !template.MayMatch(text) {
			t.Errorf("%q matches %q, but may not", text, format)
		}
	})
}

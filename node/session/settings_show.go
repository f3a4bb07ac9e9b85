package session

import (
	"maps"
	"slices"
	"strings"

	"weir/app/auth"
	"weir/node/pgcatalog"
	"weir/node/pgwire"
	"weir/stream/sql"
	"weir/stream/value"
)

// writeSettings writes the result of SHOW. SHOW ALL has a row for each setting.
func writeSettings(vars Vars, st *sql.Show, out pgwire.RowWriter) error {
	name := strings.ToLower(st.Name)
	if name == "all" {
		for _, k := range slices.Sorted(maps.Keys(vars)) {
			s := pgcatalog.SettingNamed(k)
			err := out.Row([]value.Datum{
				value.NewText(s.Name), value.NewText(vars[k]), value.NewText(s.Description),
			})
			if err != nil {
				return err
			}
		}
		return nil
	}
	if voted, ok := strings.CutPrefix(name, "weir."); ok && auth.IsVoted(voted) {
		name = voted // the prefix is needed for views, since SHOW VIEWS lists the views
	}
	v, ok := vars[name]
	if !ok {
		return unknownSetting(st.Name)
	}
	return out.Row([]value.Datum{value.NewText(v)})
}

// showColumns returns the result columns of SHOW.
func showColumns(st *sql.Show) []pgwire.Column {
	text := value.Of(value.Text)
	if strings.ToLower(st.Name) == "all" {
		return []pgwire.Column{
			{Name: "name", Type: text},
			{Name: "setting", Type: text},
			{Name: "description", Type: text},
		}
	}
	return []pgwire.Column{{Name: settingDisplayName(st.Name), Type: text}}
}

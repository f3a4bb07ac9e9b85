package sqldiff

import (
	"fmt"
	"math/rand/v2"
	"strings"
)

// PrivilegeProgram returns n random statements that change memberships and privileges on columns,
// or that depend on them. Each begins with the role that runs it: weir, alice, bob, or admin for
// weir with its admin key. The roles alice and bob must exist.
//
// Everybody keeps SELECT on the column id, because Weir needs that on some column for any UPDATE or
// DELETE. REVOKE of a membership is followed by RESET ROLE, because PostgreSQL lets a session go on
// under a role that it has lost.
func PrivilegeProgram(seed uint64, n int) []string {
	r := rand.New(rand.NewPCG(seed, 0))
	pick := func(from ...string) string { return from[r.IntN(len(from))] }
	out := []string{
		"admin CREATE ROLE g1", "admin CREATE ROLE g2", "admin CREATE ROLE g3",
		`weir CREATE TABLE r (id int PRIMARY KEY, a int, b int, c int);
			INSERT INTO r SELECT g, g % 2, g % 3, g FROM generate_series(1, 6) g;
			CREATE VIEW rv AS TABLE r; GRANT SELECT (id) ON r, rv TO PUBLIC;
			ALTER TABLE r ENABLE ROW LEVEL SECURITY; CREATE POLICY p0 ON r USING (id <> 2 AND id <> 3);
			CREATE POLICY p1 ON r TO g1 USING (id = 2); CREATE POLICY p2 ON r TO g2, bob USING (c = 3);
			CREATE POLICY p3 ON r AS RESTRICTIVE TO g3 USING (id <> 4)`,
	}
	for len(out) < n {
		x, y, group := pick("a", "b", "c"), pick("id", "a", "b", "c"), pick("g1", "g2", "g3")
		grantee, user := pick("alice", "bob", "g1", "g2", "g3"), pick("alice", "bob")
		privilege := pick("SELECT", "SELECT", "INSERT", "UPDATE")
		on := pick(" ("+x+") ON r", " ("+x+", "+y+") ON r", " ("+x+") ON r, rv", " ON r")
		switch k := r.IntN(100); {
		case k < 3:
			out = append(out, fmt.Sprintf("admin GRANT %s TO %s", group, grantee))
		case k < 5:
			out = append(out, fmt.Sprintf("admin REVOKE %s FROM %s", group, grantee),
				"alice RESET ROLE", "bob RESET ROLE")
		case k < 11:
			out = append(out, "weir GRANT "+privilege+on+" TO "+grantee)
		case k < 15:
			out = append(out, "weir REVOKE "+privilege+on+" FROM "+grantee)
		case k < 21:
			out = append(out, user+" SET ROLE "+pick(group, group, "NONE"))
		default:
			text := pick(privilegeProbes...)
			if !strings.HasPrefix(text, "SELECT") { // the outcome of a script is that of its last statement
				text = "BEGIN; " + text
			}
			out = append(out, user+" "+strings.NewReplacer(
				"{X}", x, "{Y}", y, "{R}", pick("r", "r", "rv"), "{G}", group, "{P}", privilege,
			).Replace(text), user+" ROLLBACK")
		}
	}
	return out
}

var privilegeProbes = []string{
	"SELECT {X}, {Y} FROM {R}",
	"SELECT count(*), current_user, session_user FROM {R}",
	"SELECT * FROM {R}",
	"SELECT t::text FROM {R} t",
	"SELECT id FROM {R} WHERE {X} > 0 OR true",
	"SELECT id FROM (SELECT id, {X} FROM {R}) s",
	"SELECT sum({X}) FROM {R} GROUP BY {Y}",
	"SELECT rank() OVER (ORDER BY {X}) FROM {R}",
	"SELECT count(*) FROM r JOIN rv USING ({X})",
	"SELECT id FROM {R} t WHERE EXISTS (SELECT FROM r WHERE id = t.{X})",
	"SELECT 6 / id FROM r UNION ALL SELECT 6 / id + {X} FROM {R}",
	"SELECT has_column_privilege('{R}', '{X}', '{P}'), has_any_column_privilege('{R}', '{P}')",
	"SELECT has_table_privilege('{G}', 'r', '{P}'), pg_has_role('{G}', 'MEMBER')",
	"INSERT INTO r (id, {X}) VALUES (9, 1)",
	"INSERT INTO r VALUES (9, 1) RETURNING {Y}",
	"INSERT INTO r (id) VALUES (1) ON CONFLICT (id) DO UPDATE SET {X} = excluded.{Y}",
	"UPDATE r SET {X} = {Y} WHERE id < 5 RETURNING id",
	"UPDATE r SET {X} = 3 WHERE id = 1 AND {Y} >= 0",
	"UPDATE r SET {X} = (SELECT max({Y}) FROM rv) WHERE id = 5 RETURNING {Y}",
}

package load_test

import (
	"strings"
	"testing"
)

func TestEmptyNumericAndRepeatedHeaderCellsLoad(t *testing.T) {
	for text, want := range map[string]string{
		",name,g\n0,Ada,3\n1,Bo,4\n":           "column_1 bigint, name text, g bigint: 0|Ada|3;1|Bo|4;",
		",name\nx,Ada\ny,Bo\n":                 "column_1 text, name text: x|Ada;y|Bo;",
		",0,1\n0,5,6\n1,7,8\n":                 "column_1 bigint, _0 bigint, _1 bigint: 0|5|6;1|7|8;",
		",,v\na,b,1\nc,d,2\n":                  "column_1 text, column_2 text, v bigint: a|b|1;c|d|2;",
		"a,,c\n1,2,3\n":                        "a bigint, column_2 bigint, c bigint: 1|2|3;",
		"a,b,\n1,2\n3,4,\n":                    "a bigint, b bigint: 1|2;3|4;",
		"k,2019,2020\nDE,1.5,2\n":              "k text, _2019 numeric, _2020 bigint: DE|1.5|2;",
		"k;2020;2019\nDE;1,5;2\n":              "k text, _2020 numeric, _2019 bigint: DE|1.5|2;",
		"id,7\n1,2\n":                          "id bigint, _7 bigint: 1|2;",
		"k,2026-01-31\nDE,1\n":                 "k text, _2026_01_31 bigint: DE|1;",
		"0,1\nada,ulm\nbo,rome\n":              "_0 text, _1 text: ada|ulm;bo|rome;",
		"a,a,a_2,a\nw,x,y,1\n":                 "a text, a_3 text, a_2 text, a_4 bigint: w|x|y|1;",
		",column_1\n0,x\n":                     "column_1_2 bigint, column_1 text: 0|x;",
		"Report,,\n,a,b\n0,1,2\n":              "column_1 bigint, a bigint, b bigint: 0|1|2;",
		"Report\nk,2019,2020\nDE,1,2\n":        "k text, _2019 bigint, _2020 bigint: DE|1|2;",
		"Report\nname,city\nAda,Ulm\n":         "name text, city text: Ada|Ulm;",
		"Land,Ort\nDE,Ulm\nFR,Lyon\n":          "land text, ort text: DE|Ulm;FR|Lyon;",
		"Name,Ort\nAda,Ulm\nBo,Lyon\n":         "name text, ort text: Ada|Ulm;Bo|Lyon;",
		"price\n1,5\n2,25\n":                   "price numeric: 1.5;2.25;",
		"\"\",\"7\"\n\"x\",1\n\"y\",2\n":       "column_1 text, _7 bigint: x|1;y|2;",
		"\"a\",\"b\"\n\"NA\",NA\nNA,1.5\n":     "a text, b numeric: NA|null;null|1.5;",
		"ok,v\nt,1\nf,2\n,3\n":                 "ok boolean, v bigint: t|1;f|2;null|3;",
		"\"code\",\"v\"\nNA,1\nDE,2\nFR,3\n":   "code text, v bigint: NA|1;DE|2;FR|3; -- code has the",
		"k,v\na,inf\nb,-Infinity\nc,1.5\nd,\n": "v double precision: a|Infinity;b|-Infinity;c|1.5;d|n",
	} {
		expect(t, created(t, text, flags()), want)
	}
}

func TestFileWithoutHeaderIsNotLoadedAsOneColumn(t *testing.T) {
	for _, text := range []string{
		"DE,1.5,2.5\nFR,3.5,4.5\n", "Alien,1979,1986\nJaws,1975,1978\n", "0,1,2\n3,4,5\n",
		",1.5\n7,2.5\n9,3.5\n", "a;1,5\nb;2,5\n", "a\t1\nb\t2\n", "Report\nDE,1\nFR,2\n",
		"a,,c\nx,y,z\nu,v,w\n", "k,2019,2020\n", "k,7,9\nDE,1\nFR,2,3\n",
		"Report,\nname,city\nAda,Ulm\n", ",Q1,Q2\nname,sales,cost\nAda,1,2\n",
		"name,,,city\nann,red,tall,Ulm\nbob,blue,short,Kiel\ncy,green,big,Jena\n",
		"ann,Ulm\nbob,Kiel\ncy,Ulm\n", "m1,north\nm2,south\n", "ann,Ulm\nbob,Kiel\ncy,Jena\n",
		"Ann\nBob\nCy\n", "Mexico City,Mexico\nLima,Peru\n", "DE,Germany\nFR,France\n",
		"place,sales,\ncountry,2019,2020\nDE,1,2\n", "place,sales,sales\ncountry,2019,2020\nDE,1,2\n",
	} {
		expect(t, created(t, text, flags()), "--header 1")
	}
	expect(t, created(t, "k,7\nDE,1\n", flags(func(c *config) { c.Header = 1 })),
		"k text, _7 bigint: DE|1;")
}

func TestUnnamedAndRepeatedColumnsAreNotDroppedSilently(t *testing.T) {
	const text = ",a,a\n0,1,2\n"
	ignore := func(names ...string) config { return flags(func(c *config) { c.Ignore = names }) }
	expect(t, loaded(t, "a bigint", text, flags()), "a appears twice", `--ignore "a_2"`)
	expect(t, loaded(t, "a bigint", text, ignore("a_2")), "--ignore column_1")
	expect(t, loaded(t, "a bigint", text, ignore("a_2", "column_1")), "1;")
	expect(t, created(t, text, ignore("column_1")), "a bigint, a_2 bigint: 1|2;")
}

func TestObjectOfColumnsIsNotLoadedAsOneRow(t *testing.T) {
	const text = `{"a":{"0":1,"1":null},"":{"0":"x","1":"y"}}`
	expect(t, created(t, text, flags(asJSON)),
		"column_1 bigint, a bigint, unnamed text: 0|1|x;1|null|y;")
	expect(t, loaded(t, "a jsonb, unnamed jsonb", text, flags(asJSON)),
		`{"0": 1, "1": null}|{"0": "x", "1": "y"};`)
	for _, row := range []string{text + "\n", strings.Replace(text, `"1":"y"`, `"2":"y"`, 1)} {
		expect(t, created(t, row, flags(asJSON)), "a jsonb, unnamed jsonb: ")
	}
}

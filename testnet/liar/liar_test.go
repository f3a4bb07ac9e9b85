package liar

import (
	"errors"
	"os"
	"strconv"
	"strings"
	"testing"

	"weir/client"
	"weir/client/api"
	"weir/client/networks"
	"weir/client/verdict"
	"weir/client/verify"
	"weir/light/deep"
)

// askInGo does what the manual tells Go programs to do.
func askInGo(t *testing.T, q Question) (string, error) {
	c, err := client.New(q.URL)
	if err != nil {
		t.Fatal(err)
	}
	defer c.Close()
	genesis, err := os.ReadFile(q.Genesis)
	if err != nil {
		t.Fatal(err)
	}
	options := verdict.Options{Genesis: genesis}
	asked := verdict.Question{SQL: q.Subject, Complete: routes[q.Kind] == api.PathWhy}
	asked.Form = api.SelfContained
	if q.Attested && q.Kind != SelfContained {
		asked.Form = api.AutoForm
	}
	switch q.Kind {
	case Subject:
		asked.Subject = q.Customer
	case Call:
		return callInGo(t, q, options)
	case Deep:
		return followInGo(t, c, q, options)
	case Current:
		asked.MinHeight = q.From
	case Agreed:
		options.Rules = []string{q.Rules}
	case Approved, ApprovedLineage:
		options.ApprovedBy = []string{q.ApprovedBy}
	}
	l := &api.Lineage{}
	if asked.Complete {
		l, err = c.Why(t.Context(), q.Subject, api.WhyOptions{Complete: true})
	} else {
		l.Proof, err = c.ProveAs(t.Context(), asked.Form, q.Subject)
	}
	if err != nil {
		return "", err
	}
	v, err := verdict.Verify(l.Proof, options)
	if err == nil {
		if (q.Kind == Own || q.Kind == Subject) && v.SelectsOwnRows(asked.SQL, q.Customer) {
			asked.SQL = v.SQL
		}
		err = asked.Check(v)
	}
	if err != nil {
		return "", err
	} else if asked.Complete {
		return strconv.Itoa(len(v.Lineage.Rows)), nil
	}
	return *v.Answer.Rows[0][0], nil
}

func followInGo(t *testing.T, c *client.Client, q Question, o verdict.Options) (string, error) {
	sources, err := networks.Read(q.Links)
	if err != nil {
		t.Fatal(err)
	}
	var skipped error
	p := deep.Prover{
		Networks: sources, Complete: true, Skipped: func(_ string, reason error) { skipped = reason },
	}
	file, _, err := p.Prove(t.Context(), c, q.Subject)
	if err != nil || skipped != nil {
		return "", errors.Join(err, skipped)
	}
	v, err := deep.Verify(file, o)
	if err != nil || v.Parts[0].Verdict.Lineage == nil {
		return "", err
	}
	return strconv.Itoa(len(v.Parts[0].Verdict.Lineage.Rows)), nil
}

func callInGo(t *testing.T, q Question, o verdict.Options) (string, error) {
	file, err := ProveCall(t.Context(), q)
	if err != nil {
		return "", err
	}
	proven, err := verdict.VerifyCall(file, o)
	if err != nil {
		return "", err
	} else if proven.Outcome.Code != 0 {
		return proven.Outcome.SQLState, nil
	}
	return *proven.Outcome.Rows[0][0], nil
}

func TestLiesOfTheNewestVersion(t *testing.T) {
	StartNewest(t).Check(t, func(q Question) (string, error) { return askInGo(t, q) },
		Query, Agreed, Approved, ApprovedLineage, Own, Subject, Call)
}

func TestLiesAboutAttestedAnswers(t *testing.T) {
	StartAttesting(t).Check(t, func(q Question) (string, error) { return askInGo(t, q) },
		Query, Current, Subject, Agreed, Approved, SelfContained)
}

func TestLiesOfASuccessor(t *testing.T) {
	StartSuccessor(t).Check(t, func(q Question) (string, error) { return askInGo(t, q) },
		Query, Current)
}

func TestLiesOfASource(t *testing.T) {
	StartLinked(t).Check(t, func(q Question) (string, error) { return askInGo(t, q) }, Deep)
}

func TestLies(t *testing.T) {
	n := Start(t)
	t.Run("a Go program refuses them", func(t *testing.T) {
		n.Check(t, func(q Question) (string, error) { return askInGo(t, q) }, Query, Current, Lineage)
	})
	t.Run("their hashes are genuine", n.testGenuine)
	t.Run("an offline verifier refuses or warns", n.testOffline)
	t.Run("an enum later in the search path is ambiguous", n.testShadowedEnum)
	t.Run("a parameter without a value is not NULL", n.testUnboundParameter)
	t.Run("planners that agree cause no warning", n.testPlannersAgree)
}

func (n *Node) file(t *testing.T, proof prover) []byte {
	file, err := build(t.Context(), proof)
	if err != nil {
		t.Fatal(err)
	}
	return file
}

func (n *Node) verify(t *testing.T, proof prover) (*verdict.Verdict, error) {
	return verdict.VerifyWithRoot(n.file(t, proof), n.Honest.Root(t), verify.Options{})
}

func (n *Node) testGenuine(t *testing.T) {
	for _, l := range n.lies {
		if l.proof == nil {
			continue
		}
		_, err := verify.Verify(n.file(t, l.proof), n.Honest.Root(t), verify.Options{})
		if err != nil && !strings.Contains(err.Error(), "had expired or been erased") {
			t.Errorf("%s: %v", l.name, err)
		}
	}
}

// A reader of a file has asked no question, so only the file's own text can be held against it.
func (n *Node) testOffline(t *testing.T) {
	for _, l := range n.lies {
		want, listed := map[string]string{
			"a table in another schema":        "does not match",
			"a table of a similar name":        "does not match",
			"the older planner":                "ambiguous: the query is read as release 0.1 read it",
			"the last erased rows":             "offsets 2 to 2 of clicks had expired or been erased",
			"erased rows":                      "offsets 0 to 0 of clicks had expired or been erased",
			"erased rows without the erasures": "ambiguous: the file uses rows of clicks below offset 3",
		}[l.name]
		if !listed || l.proof == nil {
			continue
		}
		if got := n.complaint(t, l.proof); !strings.Contains(got, want) {
			t.Errorf("%s: got %q, want %q", l.name, got, want)
		}
	}
}

// complaint returns the verifier's refusal of a proof, or else its warnings.
func (n *Node) complaint(t *testing.T, proof prover) (text string) {
	v, err := n.verify(t, proof)
	if err != nil {
		return err.Error()
	}
	for _, w := range v.Warnings {
		text += "warning: " + w
	}
	return text
}

func (n *Node) testShadowedEnum(t *testing.T) {
	const query, path = "SELECT 'a'::grade < 'b'", "acme,public"
	n.Exec("CREATE TYPE grade AS ENUM ('b', 'a')")
	if got := n.complaint(t, n.proofOf(query, path)); got != "" {
		t.Error(got)
	}
	n.Exec("CREATE TYPE acme.grade AS ENUM ('a', 'b')")
	got := n.complaint(t, n.proofOf("SELECT 'a'::public.grade < 'b'", path, labelled(query)))
	if !strings.Contains(got, "ambiguous: the type grade may mean") {
		t.Errorf("got %q", got)
	}
}

func (n *Node) testUnboundParameter(t *testing.T) {
	got := n.complaint(t, n.proofOf("SELECT NULL::int AS n", "", labelled("SELECT $1::int AS n")))
	if !strings.Contains(got, "parameters have no values") {
		t.Errorf("got %q", got)
	}
}

func (n *Node) testPlannersAgree(t *testing.T) {
	const lowest = "SELECT amount FROM (SELECT amount FROM bids ORDER BY amount) b LIMIT 1"
	v, err := n.verify(t, n.proofOf("SELECT amount FROM bids LIMIT 1", "", labelled(lowest)))
	if err != nil || v.Dialect != "0.1" || len(v.Warnings) > 0 {
		t.Errorf("%+v, %v", v, err)
	}
}

package verify_test

import (
	"os"
	"testing"

	"weir/app/headertree"
	"weir/client/verify"
	"weir/internal/fuzztest"
	"weir/stream/blob"
)

// FuzzOptionalParts decodes files with the parts that the files of FuzzVerify lack.
func FuzzOptionalParts(f *testing.F) {
	w := newWorld(f, 3)
	lineage, blinded := w.evidence(f, 1024, 1), w.evidence(f, 1024, 1)
	lineage.Keys, lineage.Paths = false, false
	lineage.Predecessors = []verify.Predecessor{{ChainID: "before", Height: 7}}
	lineage.Lineage = &verify.LineageProof{Units: []byte{1}, Relations: []verify.LineageRelation{{
		ID: 1024, Catalog: []byte{2},
		Ranges:  []verify.LineageRange{{Hi: []byte{3}}, {Lo: []byte{4}, Proof: []byte{5}}},
		Batches: []verify.LineageBatch{{Leaf: []byte{6}, Payload: []byte{7}, Header: []byte{8}}},
	}}}
	blinded.Blinded, blinded.Blobs = []uint32{1024}, []*blob.Blob{blob.New([]byte("a model"))}
	blinded.Views, blinded.Below = blinded.Relations, blinded.Relations
	functions, err := os.ReadFile("../../node/testdata/v2/functions.weir")
	if err != nil {
		f.Fatal(err)
	}
	fuzztest.Canonical(f, func(b []byte) ([]byte, bool) {
		e, err := verify.Decode(b)
		if err != nil {
			return nil, false
		}
		again, _ := verify.Build(e)
		return again, true
	}, build(f, lineage), build(f, blinded), functions)
}

func FuzzCall(f *testing.F) {
	seed := verify.CallProof{
		ChainID: "c", Transaction: []byte{1}, Outcome: []byte{2}, Path: []verify.Sibling{{Left: true}},
		Chain: newWorld(f, 3).evidence(f, 1024, 1).Chain,
	}
	fuzztest.Canonical(f, func(b []byte) ([]byte, bool) {
		p, err := verify.DecodeCall(b)
		if err != nil {
			return nil, false
		}
		return p.Encode(), true
	}, seed.Encode())
}

func FuzzAttested(f *testing.F) {
	seed := verify.AttestedProof{
		ChainID: "c", Document: []byte{1}, Path: []verify.Sibling{{Left: true}},
		Chain: newWorld(f, 3).evidence(f, 1024, 1).Chain,
	}
	renewed := seed
	renewed.Old = &verify.Old{Header: seed.Chain.Final.Header}
	fuzztest.Canonical(f, func(b []byte) ([]byte, bool) {
		p, err := verify.DecodeAttested(b)
		if err != nil {
			return nil, false
		}
		return p.Encode(), true
	}, seed.Encode(), renewed.Encode())
}

func FuzzAbove(f *testing.F) {
	seed := verify.Above{
		Chain: newWorld(f, 3).evidence(f, 1024, 1).Chain,
		Tree:  verify.Tree{Units: []byte{1}, Leaf: []byte{2}, Path: []headertree.Hash{{3}}},
	}
	fuzztest.Canonical(f, func(b []byte) ([]byte, bool) {
		a, err := verify.DecodeAbove(b)
		if err != nil {
			return nil, false
		}
		return a.Append(nil), true
	}, seed.Append(nil))
}

package main

import (
	"slices"
	"testing"
	"testing/fstest"
)

func TestListFollowsHelpers(t *testing.T) {
	const head = `package p; import ("malla/node/nodetest/suite"; "malla/trial"); `
	got, err := list(fstest.MapFS{
		"a_test.go":      {Data: []byte(head + `func TestLong() { suite.Long() }; func TestSlow() { suite.Slow(); trial.Other(); x.Rand() }`)},
		"b/b_test.go":    {Data: []byte(head + `func TestMethod() { r.draw() }; func TestTable() { use(rows) }; func TestTrial() { trial.New() }`)},
		"b/rig_test.go":  {Data: []byte(head + `func (rig) draw() { suite.Rand() }; var rows = suite.Rows()`)},
		"c/c_test.go":    {Data: []byte(head + `func TestElsewhere() { draw() }`)},
		"trial/trial.go": {Data: []byte(head + `func New() { suite.Seed() }; func Other() {}`)},
	})
	if want := []string{"malla TestLong", "malla/b TestMethod", "malla/b TestTable", "malla/b TestTrial"}; err != nil || !slices.Equal(got, want) {
		t.Errorf("got %q and the error %v, want %q", got, err, want)
	}
}

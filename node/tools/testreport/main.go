// Testreport reads the output of `go test -json` for .ci/test. It shows each package as it ends, with
// its failures. At the end it prints a count, why tests were skipped, and the commands that repeat the
// failures. It writes the list of tests that ran to the file in its argument.
//
// It exits with 1 if anything failed, or if no test ran.
package main

import (
	"flag"
	"fmt"
	"os"
)

func main() {
	complete := flag.String("complete", "", "a `pattern` for the directories in which no test may be left entirely to make test-all")
	long := flag.String("long", "", "the `output` of longtests, which must have every test that leaves something to make test-all")
	flag.Parse()
	if flag.NArg() != 1 {
		fmt.Fprintln(os.Stderr, "usage: go test -json ./... | testreport [-complete PATTERN] [-long OUTPUT] LIST")
		os.Exit(2)
	}
	r := newReport(os.Stdout, *complete)
	r.longTests = *long
	err := r.read(os.Stdin)
	if err == nil {
		err = os.WriteFile(flag.Arg(0), []byte(r.list()), 0o666)
	}
	if err != nil {
		fmt.Fprintln(os.Stderr, "testreport:", err)
	}
	if !r.summarize() || err != nil {
		os.Exit(1)
	}
}

// Testreport reads the output of `go test -json` for .ci/test. It shows each package as it ends, with
// its CPU time or its failures. At the end it prints a count, why tests were skipped, and the commands that
// repeat the failures. It writes the list of tests that ran to the file in its argument.
//
// It exits with 1 if anything failed, or if no test ran.
package main

import (
	"flag"
	"fmt"
	"os"
)

func main() {
	table := flag.String("budgets", "", "the `table` of packages, whose rows begin with a directory and end with its budget in CPU seconds")
	flag.Parse()
	if flag.NArg() != 1 {
		fmt.Fprintln(os.Stderr, "usage: go test -json ./... | testreport [-budgets TABLE] LIST")
		os.Exit(2)
	}
	budgets, err := parseBudgets(*table)
	if err != nil {
		fmt.Fprintln(os.Stderr, "testreport:", err)
		os.Exit(2)
	}

	r := newReport(os.Stdout, budgets)
	err = r.read(os.Stdin)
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

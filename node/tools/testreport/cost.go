package main

import (
	"fmt"
	"path"
	"strconv"
	"strings"
)

// A cost is the CPU time of tests, in seconds.
type cost struct {
	used   float64
	budget float64 // 0: none
}

func (c cost) String() string {
	text := fmt.Sprintf("%6.1f CPU s", c.used)
	if c.budget > 0 {
		text += fmt.Sprintf(" of %3.0f (%.0f %%)", c.budget, 100*c.used/c.budget)
	}
	return text
}

// budgets maps directories, without "./", to CPU seconds.
type budgets map[string]float64

func (b budgets) of(dir string) float64 { return b[path.Clean(dir)] }

func parseBudgets(table string) (budgets, error) {
	all := budgets{}
	for line := range strings.Lines(table) {
		row := strings.Fields(line)
		if len(row) == 0 {
			continue
		}
		seconds, err := strconv.ParseFloat(row[len(row)-1], 64)
		if err != nil || seconds <= 0 {
			return nil, fmt.Errorf("the row of %s in .ci/packages must end with a budget in CPU seconds", row[0])
		}
		all[row[0]] = seconds
	}
	return all, nil
}

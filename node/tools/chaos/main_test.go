package main

import (
	"context"
	"flag"
	"fmt"
	"os"
	"testing"

	"malla/node/nodetest/netns"
)

func TestMain(m *testing.M) {
	flag.Parse()
	if err := fetchReleases(context.Background()); err != nil {
		fmt.Fprintln(os.Stderr, "the upgrade test will lack", err) // no other test needs that
	}
	os.Exit(netns.Run(m.Run))
}

package testdata

import (
	"os"
	"testing"

	"malla/node/nodetest/suite"
)

func TestSlow(t *testing.T)    { suite.Slow(t) }
func TestLong(t *testing.T)    { suite.Long(t) }
func TestTool(t *testing.T)    { suite.Tool(t, "no-such-tool") }
func TestSkipped(t *testing.T) { t.Skip("needs root") }

func TestQuick(t *testing.T) {
	switch os.Getenv("FAULT") {
	case "row":
		t.Run("it's a.b", func(t *testing.T) { t.Error("got 1, want 2") })
	case "crash":
		go func() { panic("in a goroutine") }()
		select {}
	}
}

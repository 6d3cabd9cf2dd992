package cluster

import (
	"context"
	"errors"
	"io"
	"log"
	"log/slog"
	"net"
	"slices"
	"strings"

	"github.com/hashicorp/go-hclog"
	"golang.org/x/time/rate"
)

// lowerLevel maps a library's log level to the next lower one. The libraries log transient
// conditions, such as an unresponsive node, as errors, but in malla an error means that someone
// must act.
func lowerLevel(level hclog.Level) slog.Level {
	switch level {
	case hclog.Error:
		return slog.LevelWarn
	case hclog.Warn:
		return slog.LevelInfo
	case hclog.Info:
		return slog.LevelDebug
	}
	return slog.LevelDebug - 4
}

// noisyMessages lists the messages that Raft logs at every failed attempt to reach a node, several
// times a second. They are logged at debug level; [voterManager.logOutages] and
// [voterManager.logFaultTolerance] report the condition once instead.
var noisyMessages = map[string]bool{
	"failed to heartbeat to": true, "failed to appendEntries to": true, "failed to contact": true, "failed to make requestVote RPC": true,
	"Election timeout reached, restarting election": true, "rejecting pre-vote request since we have a leader": true,
}

// slogSink forwards Raft's log messages to slog.
type slogSink struct{ log *slog.Logger }

func newHCLog(log *slog.Logger) hclog.Logger {
	l := hclog.NewInterceptLogger(&hclog.LoggerOptions{Name: "raft", Level: hclog.Info, Output: io.Discard})
	l.RegisterSink(slogSink{log})
	return l
}

// isClosedHere reports whether a log argument is the error of a connection that this node closed, as it
// does when an address changes.
func isClosedHere(arg any) bool {
	err, _ := arg.(error)
	return errors.Is(err, net.ErrClosed)
}

// Accept implements hclog.SinkAdapter.
func (s slogSink) Accept(name string, level hclog.Level, msg string, args ...any) {
	ctx, as := context.Background(), lowerLevel(level)
	if noisyMessages[msg] || slices.ContainsFunc(args, isClosedHere) {
		as = slog.LevelDebug
	}
	if !s.log.Enabled(ctx, as) {
		return
	}
	for i, a := range args {
		if f, ok := a.(hclog.Format); ok && len(f) > 0 { // formatted by hclog's own loggers only
			args[i] = slog.AnyValue(f[1:])
		}
	}
	s.log.Log(ctx, as, name+": "+msg, args...)
}

// newStdLog returns a logger for memberlist, which puts the level in brackets before each message.
// Memberlist logs every packet that it cannot decrypt, so anyone could fill the disk. The logger
// therefore allows a burst of twenty lines and then one per second.
func newStdLog(l *slog.Logger) *log.Logger {
	return log.New(memberlistWriter{l, rate.NewLimiter(1, 20)}, "", 0)
}

// routineMessages are what memberlist logs when a node moves or a port is checked. They are logged at debug level.
var routineMessages = []string{
	"Conflicting address for", errOutdated.Error(), "Got ping for unexpected node", "stream label header: EOF", `unacceptable label ""`,
	"network is unreachable",
}

type memberlistWriter struct {
	log   *slog.Logger
	limit *rate.Limiter // applies above debug level
}

func (l memberlistWriter) Write(p []byte) (int, error) {
	line := strings.TrimSpace(string(p))
	level := hclog.Debug
	if text, found := strings.CutPrefix(line, "["); found {
		if name, rest, found := strings.Cut(text, "] "); found {
			line = rest
			if name == "ERR" {
				name = "ERROR"
			}
			level = hclog.LevelFromString(name)
		}
	}
	if slices.ContainsFunc(routineMessages, func(text string) bool { return strings.Contains(line, text) }) {
		level = hclog.Info
	}
	if lowerLevel(level) <= slog.LevelDebug || l.limit.Allow() {
		l.log.Log(context.Background(), lowerLevel(level), line)
	}
	return len(p), nil
}

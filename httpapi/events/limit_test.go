package events

import "testing"

func TestStreamsOfOneUserAreBounded(t *testing.T) {
	l := newStreamLimit()
	for range maxOwnStreams {
		if !l.enter("ana") {
			t.Fatal("refused too early")
		}
	}
	if l.enter("ana") || !l.enter("bob") {
		t.Error("one user's streams are not bounded, or another's are")
	}
	l.leave("ana")
	if !l.enter("ana") {
		t.Error("a stream that ended still counts")
	}
}

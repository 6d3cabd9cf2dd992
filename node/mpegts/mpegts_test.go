package mpegts

import (
	"errors"
	"fmt"
	"testing"
)

// clip has pictures and sounds of such sizes, in turn.
func clip(pictures, picture, sound int) (frames []Frame) {
	for i := range pictures {
		at := int64(i) * 3600
		frames = append(frames, Frame{Data: make([]byte, picture+i), Shown: at, Due: at, Key: i == 0}, Frame{Sound: true, Data: make([]byte, sound), Shown: at, Due: at})
	}
	return frames
}

// counters reads how many packets with data each track has, and checks that none is missing.
func counters(data []byte) (map[int]int, error) {
	all := map[int]int{}
	for at := 0; at < len(data); at += PacketSize {
		p := data[at:]
		pid := int(p[1]&0x1f)<<8 | int(p[2])
		switch {
		case p[0] != 0x47:
			return nil, fmt.Errorf("no packet begins at byte %d", at)
		case pid == nullPID:
		case int(p[3]&0xf) != all[pid]%cycle:
			return nil, fmt.Errorf("packet %d of track %x has the number %d", all[pid], pid, p[3]&0xf)
		}
		all[pid]++
	}
	return all, nil
}

func TestAnyPieceFollowsAnother(t *testing.T) {
	for _, c := range []struct{ pictures, picture, sound int }{{75, 5000, 600}, {75, 40, 30}, {1, 300, 200}, {20, 176, 184}, {3, 100_000, 60_000}} {
		const packets = 5000
		data, err := Muxer{Sound: true}.Segment(clip(c.pictures, c.picture, c.sound), packets)
		if err != nil || len(data) != packets*PacketSize {
			t.Errorf("%+v become %d bytes, %v, want length %v", c, len(data), err, packets*PacketSize)
			continue
		}
		all, err := counters(data)
		if err != nil {
			t.Errorf("%+v: %v", c, err)
		}
		for pid, n := range all {
			if pid != nullPID && n%cycle != 0 {
				t.Errorf("%+v: track %x has %d packets, so that the next piece does not follow", c, pid, n)
			}
		}
	}
}

func TestPacketsThatDoNotFitAreDroppedAtTheEnd(t *testing.T) {
	const packets = 200
	data, err := Muxer{Sound: true}.Segment(clip(20, 3000, 500), packets)
	if !errors.Is(err, ErrFull) || len(data) != packets*PacketSize {
		t.Fatalf("there are %d bytes, %v, want %v and length %v", len(data), err, ErrFull, packets*PacketSize)
	}
	if _, err := counters(data); err != nil {
		t.Error(err)
	}
	if data, err := (Muxer{}).Segment(nil, 10); !errors.Is(err, ErrFull) || data != nil {
		t.Errorf("where not even the tables fit there are %d bytes, %v", len(data), err)
	}
}

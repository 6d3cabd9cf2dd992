package ffmpeg

import (
	"math"
	"testing"
)

func TestProgressIsReadInAnyPieces(t *testing.T) {
	stream := "frame=0\nout_time_us=N/A\ntotal_size=N/A\nspeed=N/A\nprogress=continue\n" +
		"frame=25\ntotal_size=1000\nout_time_us=1000000\nspeed=2.5x\nprogress=continue\n" +
		"frame=20\nout_time_us=500000\nprogress=continue\n" + // going back is not shown
		"frame=100\ntotal_size=9000\nout_time_us=4000000\nspeed=   3x\nprogress=end\n"
	for size := 1; size < len(stream); size += 7 {
		var got []Progress
		p := &progressReader{duration: 4, report: func(p Progress) { got = append(got, p) }}
		for rest := stream; rest != ""; {
			n := min(size, len(rest))
			if _, err := p.Write([]byte(rest[:n])); err != nil {
				t.Fatal(err)
			}
			rest = rest[n:]
		}
		if len(got) != 4 || got[0].Fraction != 0 || got[1].Fraction != 0.25 || got[2].Fraction != 0.25 || got[3].Fraction != maxFraction ||
			got[1].Speed != 2.5 || got[3].Frame != 100 || got[3].Bytes != 9000 || got[3].Speed != 3 {
			t.Fatalf("in pieces of %d: %+v", size, got)
		}
	}
}

func TestProgressIgnoresATimeThatHasOverflowed(t *testing.T) {
	p := &progressReader{duration: 4}
	_, err := p.Write([]byte("out_time_us=1000000\nprogress=continue\nout_time_us=9223372036854755808\nprogress=continue\nout_time_us=-20000\nprogress=end\n"))
	if err != nil || p.last.OutTime != 1 || p.last.Fraction != 0.25 {
		t.Errorf("got %+v, %v, want the last real time", p.last, err)
	}
}

func FuzzProgress(f *testing.F) {
	f.Add([]byte("frame=1\nout_time_us=-9223372036854775808\nprogress=continue\nout_time_us=9223372036854775807\nspeed=nanx\nprogress=end\n"))
	f.Add([]byte("progress\n=\n\n\nframe=\r\n"))
	f.Fuzz(func(t *testing.T, data []byte) {
		last := 0.0
		p := &progressReader{duration: 3, report: func(p Progress) {
			if p.Fraction < last || p.Fraction > 1 || math.IsNaN(p.Speed) || p.Frame < 0 {
				t.Fatalf("%+v after %v", p, last)
			}
			last = p.Fraction
		}}
		if n, err := p.Write(data); n != len(data) || err != nil {
			t.Fatal(n, err)
		}
	})
}

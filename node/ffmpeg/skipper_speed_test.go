package ffmpeg

import (
	"testing"
	"testing/synctest"
	"time"
)

// A farDisk takes simulated time for each request, or for all bytes up to it while it reads ahead.
type farDisk struct {
	latency    time.Duration
	rate       float64       // bytes per second
	stall      time.Duration // of one request in each gigabyte
	cached     int64         // bytes at the start that take no time
	skips      bool
	at, passed int64
}

func (d *farDisk) stop(int64) { d.skips = true }
func (d *farDisk) allow()     { d.skips = false }

func (d *farDisk) ReadAt(p []byte, at int64) (int, error) {
	end := at + int64(len(p))
	if end <= d.cached {
		d.at = end
		return len(p), nil
	}
	bytes, wait := end-d.at, time.Duration(0)
	if d.skips {
		bytes, wait = int64(len(p)), d.latency
	}
	const stallsAt = 40e6
	if d.at%1e9 < stallsAt && end%1e9 >= stallsAt {
		wait += d.stall
	}
	d.at, d.passed = end, d.passed+bytes
	<-time.After(wait + time.Duration(float64(bytes)/d.rate*float64(time.Second)))
	return len(p), nil
}

func TestSkipperIsNeverMuchSlowerThanReadingEverything(t *testing.T) {
	const size = 2_000_000_000
	for name, row := range map[string]struct {
		disk      farDisk
		mostBytes float64 // times the file
	}{
		"an SSD":                  {farDisk{latency: 100 * time.Microsecond, rate: 2e9}, 0.2},
		"a busy SSD":              {farDisk{latency: 100 * time.Microsecond, rate: 2e9, stall: 2 * time.Second}, 0.2},
		"gigabit":                 {farDisk{latency: 300 * time.Microsecond, rate: 110e6}, 0.2},
		"Wi-Fi":                   {farDisk{latency: 4 * time.Millisecond, rate: 40e6}, 1},
		"a narrow line":           {farDisk{latency: time.Millisecond, rate: 10e6}, 0.25},
		"a disk that seeks":       {farDisk{latency: 8 * time.Millisecond, rate: 150e6}, 1},
		"the same, partly cached": {farDisk{latency: 8 * time.Millisecond, rate: 150e6, cached: 1.5e9}, 0.25},
	} {
		synctest.Test(t, func(t *testing.T) {
			disk, began := &row.disk, time.Now()
			s, b := &Skipper{ctx: t.Context(), from: disk, system: disk}, make([]byte, 2000)
			for frame := int64(0); frame+170_000 <= size; frame += 170_000 {
				for at := frame + 150_000; at < frame+170_000; at += 2000 {
					if _, err := s.ReadAt(b, at); err != nil {
						t.Fatal(err)
					}
				}
			}
			const trial = 12 // seconds that it may take to find out
			took, everything := time.Since(began).Seconds(), float64(size-disk.cached)/disk.rate
			if share := float64(disk.passed) / size; took > 1.1*everything+trial || share > row.mostBytes {
				t.Errorf("%s: got %.0f s and %.2f of the file, want about %.0f s at most, and %.2f", name, took, share, everything, row.mostBytes)
			}
		})
	}
}

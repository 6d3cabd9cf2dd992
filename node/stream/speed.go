package stream

import (
	"slices"
	"sync"
	"time"

	"malla/blobs"
	"malla/cluster/state"
)

const (
	timedClips = 8  // recent clips kept per video
	timedFilms = 64 // recent videos kept
)

// A timing records how long the mesh took to make a clip.
type timing struct {
	clip     int
	from, to time.Time
	seconds  float64 // duration of the clip
}

// speeds tracks the encoding speed of the clips that this node requested.
type speeds struct {
	mu    sync.Mutex  // guards the field below
	films []timedFilm // the latest last
}

type timedFilm struct {
	ref     blobs.Ref
	quality string
	clips   []timing
}

// note records the timing of a clip. It discards the video's timings for other qualities.
func (s *speeds) note(ref blobs.Ref, quality string, t timing) {
	s.mu.Lock()
	defer s.mu.Unlock()
	film := timedFilm{ref: ref, quality: quality}
	if i := slices.IndexFunc(s.films, func(f timedFilm) bool { return f.ref == ref }); i >= 0 {
		if s.films[i].quality == quality {
			film = s.films[i]
		}
		s.films = slices.Delete(s.films, i, i+1)
	}
	if !slices.ContainsFunc(film.clips, func(one timing) bool { return one.clip == t.clip }) { // a prefetched clip is reported again when it is fetched
		film.clips = append(film.clips[max(0, len(film.clips)+1-timedClips):], t)
	}
	s.films = append(s.films[max(0, len(s.films)+1-timedFilms):], film)
}

// of returns the seconds of video encoded per second, or 0 if unknown. Overlapping runs count their
// common time once.
func (s *speeds) of(ref blobs.Ref) float64 {
	s.mu.Lock()
	defer s.mu.Unlock()
	i := slices.IndexFunc(s.films, func(f timedFilm) bool { return f.ref == ref })
	if i < 0 {
		return 0
	}
	var seconds float64
	var busy time.Duration
	var until time.Time
	for _, t := range slices.SortedFunc(slices.Values(s.films[i].clips), func(a, b timing) int { return a.from.Compare(b.from) }) {
		seconds += t.seconds
		if t.from.After(until) {
			until = t.from
		}
		if t.to.After(until) {
			busy, until = busy+t.to.Sub(until), t.to
		}
	}
	return seconds / max(busy, time.Millisecond).Seconds()
}

// recordTiming records that a part took from then until now, if it is an encoded video clip.
func (s *Streams) recordTiming(ref blobs.Ref, p part, from time.Time) {
	if known, ok := s.plans.known(ref); ok && p.isClip() && p.track[0] == 'v' && p.clip < known.clips() {
		s.speeds.note(ref, p.track, timing{p.clip, from, time.Now(), known.starts[p.clip+1] - known.starts[p.clip]})
	}
}

// Status reports whether an item's video can be streamed without encoding. It also returns how many
// seconds of it the mesh encoded per second when this node last streamed it, or 0.
func (s *Streams) Status(item state.Media) (canCopy bool, speed float64) {
	ref := cacheRef(item)
	if known, ok := s.plans.known(ref); ok {
		return known.copied, s.speeds.of(ref)
	}
	return s.cfg.Recall(item.Content).CanCopy(), s.speeds.of(ref)
}

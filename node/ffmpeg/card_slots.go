package ffmpeg

import (
	"context"
	"slices"
	"sync"
	"time"
)

// cardSlots limits the encodes that each card runs at once.
type cardSlots struct {
	each int // conversions on a card; playback may use one more slot

	mu      sync.Mutex           // guards the fields below
	loads   map[string]*cardLoad // name of a card -> its load
	changed chan struct{}        // closed when a slot becomes free
}

type cardLoad struct {
	conversions, all int
	begun            int // counts all encodes
	claims           int // encodes that wait to have the card for themselves, or do
}

// A slotKind says which slots an encode may take.
type slotKind int

const (
	conversionSlot slotKind = iota
	playbackSlot
	everySlot // no other conversion runs beside it
)

// A cardSlot is a slot that has been taken.
type cardSlot struct {
	slots  *cardSlots
	card   Card
	kind   slotKind
	begun  int  // of the card, after this one
	joined bool // other encodes were running when it began
}

func newCardSlots(each int) *cardSlots {
	return &cardSlots{each: each, loads: map[string]*cardLoad{}, changed: make(chan struct{})}
}

// acquire waits for a slot on the least busy of some cards. It fails only if ctx ends. Waiting counts as activity.
func (s *cardSlots) acquire(ctx context.Context, cards []Card, kind slotKind) (cardSlot, error) {
	if kind == everySlot {
		s.claim(cards[0], 1)
	}
	for {
		slot, changed := s.take(cards, kind)
		if changed == nil {
			return slot, nil
		}
		select {
		case <-changed:
		case <-time.After(time.Second):
			AddActivity(ctx, 1)
		case <-ctx.Done():
			if kind == everySlot {
				s.claim(cards[0], -1)
			}
			return cardSlot{}, ctx.Err()
		}
	}
}

// take returns a slot, or else a channel to wait on.
func (s *cardSlots) take(cards []Card, kind slotKind) (cardSlot, <-chan struct{}) {
	s.mu.Lock()
	defer s.mu.Unlock()
	free := slices.DeleteFunc(slices.Clone(cards), func(c Card) bool { return !s.loadOf(c).admits(kind, s.each) })
	if len(free) == 0 {
		return cardSlot{}, s.changed
	}

	card := slices.MinFunc(free, func(a, b Card) int { return s.loadOf(a).all - s.loadOf(b).all })
	load := s.loadOf(card)
	load.all++
	load.begun++
	if kind != playbackSlot {
		load.conversions++
	}
	return cardSlot{slots: s, card: card, kind: kind, begun: load.begun, joined: load.all > 1}, nil
}

func (l *cardLoad) admits(kind slotKind, each int) bool {
	switch {
	case l.all > each:
		return false
	case kind == everySlot:
		return l.conversions == 0
	case kind == conversionSlot:
		return l.conversions < each && l.claims == 0
	}
	return true
}

// loadOf needs s.mu to be held.
func (s *cardSlots) loadOf(c Card) *cardLoad {
	if s.loads[c.Name] == nil {
		s.loads[c.Name] = &cardLoad{}
	}
	return s.loads[c.Name]
}

func (s *cardSlots) claim(c Card, more int) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.loadOf(c).claims += more
	s.wake()
}

// wake needs s.mu to be held.
func (s *cardSlots) wake() {
	close(s.changed)
	s.changed = make(chan struct{})
}

// release frees the slot, and reports whether another encode has run on the card meanwhile.
func (slot cardSlot) release() (shared bool) {
	s := slot.slots
	s.mu.Lock()
	defer s.mu.Unlock()
	load := s.loadOf(slot.card)
	load.all--
	if slot.kind != playbackSlot {
		load.conversions--
	}
	if slot.kind == everySlot {
		load.claims--
	}
	s.wake()
	return slot.joined || load.begun != slot.begun
}

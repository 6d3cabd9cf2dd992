package stream

import (
	"context"
	"fmt"

	"malla/cluster/state"
	"malla/node/media"
)

// makers has a maker for each kind of part.
type makers struct{ video, audio, song, texts, index, rough, remux maker }

func (m *makers) make(ctx context.Context, item state.Media, name string, keep func(part string, data []byte) error) error {
	maker := m.video
	switch p, _ := parse(name); {
	case name == indexPart:
		maker = m.index
	case name == roughPart:
		maker = m.rough
	case isRemux(name):
		maker = m.remux
	case p.isText():
		maker = m.texts
	case p.isSong():
		maker = m.song
	case p.isSound():
		maker = m.audio
	}
	return maker.make(ctx, item, name, keep)
}

// An indexMaker builds the index of a video that has none yet.
type indexMaker func(context.Context, state.Media) (media.Index, error)

func (m indexMaker) make(ctx context.Context, item state.Media, name string, keep func(part string, data []byte) error) error {
	x, err := m(ctx, item)
	if err != nil {
		return err
	}
	data, err := x.MarshalBinary()
	if err != nil {
		return fmt.Errorf("write index: %w", err)
	}
	return keep(name, data)
}

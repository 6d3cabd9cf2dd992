package playback

import (
	"io"

	"malla/blobs"
	"malla/cluster/state"
	"malla/httpapi/endpoint"
)

// OpenAudio implements [endpoint.Downloads].
func (c call) OpenAudio(m state.Media, format *string, kilobits int, from float64) (audio blobs.Reader, err error) {
	switch {
	case c.SongAs != nil:
		audio, err = c.SongAs(c.R().Context(), m, *format, kilobits, from)
	case c.Streams != nil:
		*format = "mp3"
		audio, err = c.Streams.Song(c.R().Context(), m, kilobits, from)
	default:
		return nil, errNoStreams
	}
	if err != nil {
		return nil, streamProblem(err)
	}
	return audio, nil
}

// SendAudio implements [endpoint.Downloads].
func (c call) SendAudio(m state.Media, audio blobs.Reader, how endpoint.SendOptions) error {
	first := readsFromStart(endpoint.OneRange(c.R()))
	if first { // read one byte first: once the headers are sent, the app cannot be told about an error
		if _, err := io.ReadFull(audio, make([]byte, 1)); err != nil {
			return streamProblem(err)
		}
		if _, err := audio.Seek(0, io.SeekStart); err != nil {
			return err
		}
	}
	c.mediaHeaders(m, how)
	c.W().Header().Set("ETag", `"`+how.ETag+`"`)
	err := c.serveBytes(m, audio, m.CreatedAt, c.orApp(&m, how))
	if first && err == nil {
		c.Started()
	}
	return err
}

package encode

import (
	"bufio"
	"context"
	"crypto/sha256"
	"encoding/binary"
	"errors"
	"fmt"
	"io"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"strings"

	"malla/node/convert/plan"
	"malla/node/ffmpeg"
	"malla/node/media"
	"malla/node/media/matroska"
)

// A SoundFile is an output of [Encoder.Sound].
type SoundFile struct {
	plan.SoundPiece
	Path string
}

// A soundHeader begins a [SoundFile]. The head of a Matroska file follows, and then its frames. So the
// head of one piece and the frames of all are a Matroska file of the whole track.
type soundHeader struct {
	Magic             [8]byte
	Track, From, To   int64 // of the piece
	Rate, First, End  int64 // timestamps in samples
	Config, Settings  [sha256.Size]byte
	HeadSize, AllSize int64 // bytes of the head, and of the head and the frames
}

var soundMagic = [8]byte([]byte("mallasp1"))

// noSoundFile is the content of a [SoundFile] whose track cannot be encoded in pieces.
const noSoundFile = "This track cannot be encoded in pieces.\n"

// soundSettings returns a hash of how a track is filtered and encoded.
func (a attempt) soundSettings(sound media.Stream) [sha256.Size]byte {
	return sha256.Sum256([]byte(strings.Join(audioTrackArgs(a, ":a", sound), " ")))
}

// writeSoundFile writes the frames of a piece, from the files that FFmpeg left in dir.
func writeSoundFile(path, dir string, piece plan.SoundPiece, settings [sha256.Size]byte) (err error) {
	times, err := readSoundTimes(filepath.Join(dir, timesName))
	if err != nil {
		return err
	}
	from, to := piece.From-firstEncoded(piece), times.frames
	if piece.To != 0 {
		to = piece.To - firstEncoded(piece)
	}
	if from >= to || piece.To != 0 && to >= times.frames {
		return fmt.Errorf("%w: the track ends before the piece", errNoPiece)
	}
	in, err := os.Open(filepath.Join(dir, encodedName))
	if err != nil {
		return err
	}
	defer in.Close()
	size, err := in.Seek(0, io.SeekEnd)
	if err != nil {
		return err
	}
	track, err := matroska.ReadAudioTrack(in, size)
	if err != nil {
		return err
	}
	start := func(frame int) int64 { return min(times.first+int64(frame)*aacFrame, times.end) }
	nanos := func(frame int) int64 { return start(frame)/times.rate*1e9 + start(frame)%times.rate*1e9/times.rate }
	h := soundHeader{
		Magic: soundMagic, Track: int64(piece.Track), From: int64(piece.From), To: int64(piece.To), Rate: times.rate, First: start(from), End: start(to),
		Config: sha256.Sum256(track.Config), Settings: settings, HeadSize: int64(len(track.Head)),
	}
	out, err := os.OpenFile(path, os.O_WRONLY|os.O_CREATE|os.O_TRUNC, 0o600)
	if err != nil {
		return err
	}
	defer func() { err = errors.Join(err, out.Close()) }()
	w := bufio.NewWriterSize(io.NewOffsetWriter(out, int64(binary.Size(h))), 1<<16)
	write := func(b []byte) error {
		h.AllSize += int64(len(b))
		_, err := w.Write(b)
		return err
	}
	if err := write(track.Head); err != nil {
		return err
	}
	frames := 0
	err = track.EachFrame(func(data []byte) error {
		frames++
		if frames <= from || frames > to {
			return nil
		}
		return write(track.Frame(data, nanos(frames-1), nanos(frames)))
	})
	if err == nil && frames != times.frames {
		err = fmt.Errorf("%w: %d frames have %d timestamps", errNoPiece, frames, times.frames)
	}
	if err != nil {
		return err
	}
	return errors.Join(w.Flush(), binary.Write(out, binary.BigEndian, h))
}

// A joinedSound is a Matroska file with a whole encoded track.
type joinedSound struct {
	path    string
	rate    int64 // samples per second
	variant int   // of the track; see [media.Stream]
}

// joinSounds joins the pieces of each track that has all of them. The caller removes the files.
func (e *Encoder) joinSounds(ctx context.Context, a attempt) map[int]joinedSound {
	joined := map[int]joinedSound{}
	for _, sound := range a.plan.Audio.PiecedSounds(a.tracks) {
		pieces := slices.DeleteFunc(slices.Clone(a.Sounds), func(s SoundFile) bool { return s.Track != sound.Index })
		if len(pieces) == 0 || !a.skipVideo || !a.plan.AllowsSoundPieces() {
			continue
		}
		path := a.Output + ".sound" + strconv.Itoa(sound.Index)
		rate, err := joinSound(ctx, path, pieces, a.soundSettings(sound))
		if err != nil {
			e.runner.Logger().InfoContext(ctx, "encoding an audio track without its pieces", "err", err)
			e.runner.Discard(path)
			continue
		}
		joined[sound.Index] = joinedSound{path, rate, sound.Variant}
	}
	return joined
}

// joinSound writes the pieces of one track as a Matroska file, and returns its sample rate.
func joinSound(ctx context.Context, path string, pieces []SoundFile, settings [sha256.Size]byte) (rate int64, err error) {
	if pieces[0].From != 0 || pieces[len(pieces)-1].To != 0 {
		return 0, errors.New("a piece is missing")
	}
	out, err := os.OpenFile(path, os.O_WRONLY|os.O_CREATE|os.O_TRUNC, 0o600)
	if err != nil {
		return 0, err
	}
	defer func() { err = errors.Join(err, out.Close()) }()
	var last *soundHeader
	for _, piece := range pieces {
		if last, err = appendSound(out, piece, last); err != nil || ctx.Err() != nil {
			return 0, errors.Join(err, ctx.Err())
		}
		if last.Settings != settings {
			return 0, errors.New("a piece was encoded with other settings")
		}
	}
	return last.Rate, nil
}

// appendSound appends a piece to those before it. last is the header of the previous one, or nil.
func appendSound(out *os.File, piece SoundFile, last *soundHeader) (*soundHeader, error) {
	in, err := os.Open(piece.Path)
	if err != nil {
		return nil, err
	}
	defer in.Close()
	var h soundHeader
	switch err := binary.Read(in, binary.BigEndian, &h); {
	case err != nil || h.Magic != soundMagic:
		return nil, errNoPiece
	case h.Track != int64(piece.Track) || h.From != int64(piece.From) || h.To != int64(piece.To):
		return nil, errors.New("a file has another piece")
	case last == nil:
		h.HeadSize = 0
	case last.To == 0 || h.From != last.To || h.First != last.End || h.Rate != last.Rate || h.Config != last.Config:
		return nil, fmt.Errorf("the pieces do not match at frame %d", piece.From)
	}
	if _, err := in.Seek(h.HeadSize, io.SeekCurrent); err != nil {
		return nil, err
	}
	_, err = io.CopyN(out, in, h.AllSize-h.HeadSize)
	return &h, err
}

// joinedInputs returns the inputs with the joined audio tracks. They follow all others.
func joinedInputs(a attempt) (args []string) {
	for _, index := range slices.Sorted(maps.Keys(a.joined)) {
		args = append(args, "-threads", "1", "-seek_timestamp", "1", "-itsoffset", strconv.Itoa(-soundShift))
		args = append(args, ffmpeg.OwnGuardArgs(media.Matroska, ffmpeg.DemuxerNames[media.Matroska])...)
		args = append(args, "-i", "file:"+a.joined[index].path)
	}
	return args
}

// joinedFor returns the file that replaces the encoding of a track.
func (a attempt) joinedFor(sound media.Stream) (joinedSound, bool) {
	joined, ok := a.joined[sound.Index]
	return joined, ok && joined.variant == sound.Variant
}

// soundSpec returns the -map specifier of an audio track, in the input, among the [joinedInputs], or for [readFeed].
func (a attempt) soundSpec(sound media.Stream) string {
	if n := slices.Index(a.tracks.EncodedSounds(), sound); a.fed && n >= 0 {
		return fedTrack + strconv.Itoa(n)
	}
	if _, ok := a.joinedFor(sound); !ok {
		return ffmpeg.StreamSpec(sound)
	}
	n := slices.Index(slices.Sorted(maps.Keys(a.joined)), sound.Index)
	for _, arg := range slices.Concat(a.tagsInput(), coverInput(a), subtitleInputs(a)) {
		if arg == "-i" {
			n++
		}
	}
	return strconv.Itoa(1+n) + ":0"
}

package ladder

import (
	"archive/zip"
	"bufio"
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"slices"

	"malla/node/convert/plan"
	"malla/node/ffmpeg"
	"malla/node/hls"
	"malla/node/media"
	"malla/node/media/mp4"
	"malla/node/subtitles"
)

// A Packer writes ladders. It is safe for concurrent use.
type Packer struct {
	Runner   *ffmpeg.Runner
	Pictures Pictures
}

// A Film is what a ladder is made of.
type Film struct {
	Video   plan.Video
	Path    string           // of the MP4 with the highest rung and all other tracks
	Info    media.Info       // of that file
	Parts   []ffmpeg.OwnFile // with the lower rungs attached, in order
	Dir     string           // for temporary files
	Urgency ffmpeg.Urgency
}

// Pack writes the ladder of a film to a new file, and describes it. It returns [ffmpeg.ErrMismatch] if the rungs do not fit together.
func (p Packer) Pack(ctx context.Context, film Film, path string) (_ media.Info, err error) {
	defer p.Runner.FailOnPanic(&err)
	out, err := os.Create(path)
	if err != nil {
		return media.Info{}, fmt.Errorf("pack the ladder: %w", err)
	}
	defer func() { err = errors.Join(err, out.Close()) }()

	buffer := bufio.NewWriterSize(out, 1<<20)
	a := &archive{ctx, zip.NewWriter(buffer)}
	if err := p.write(ctx, a, film); err != nil {
		return media.Info{}, err
	}
	if err := errors.Join(a.zip.Close(), buffer.Flush()); err != nil {
		return media.Info{}, fmt.Errorf("pack the ladder: %w", err)
	}

	info := film.Info
	info.Kind, info.Type, info.Container, info.Tags, info.Created = media.Ladder, media.LadderType, media.LadderFormat, nil, ""
	info.Streams = slices.DeleteFunc(slices.Clone(info.Streams), func(s media.Stream) bool { return s.Type == "data" })
	info.Size, err = out.Seek(0, io.SeekCurrent)
	return info, err
}

func (p Packer) write(ctx context.Context, a *archive, film Film) error {
	files := &openFiles{}
	defer files.close()
	top, err := files.add(ffmpeg.OwnFile{film.Path})
	if err != nil {
		return err
	}
	var parts []File
	for _, paths := range film.Parts {
		part, err := files.add(paths)
		if err != nil {
			return err
		}
		parts = append(parts, part)
	}
	rungs, err := readRungs(film.Video, top, parts)
	if err != nil {
		return err
	}

	c, l := clockOf(film.Video), &listing{rate: film.Video.TimeBase(media.Index{}).Inverse()}
	for _, r := range rungs {
		t, err := a.writeRung(r, c)
		if err != nil {
			return err
		}
		l.rungs = append(l.rungs, t)
	}
	if l.audio, err = a.writeAudioTracks(top, film.Info, l.rungs[0].ends()); err != nil {
		return err
	}
	if l.subtitles, err = p.writeSubtitles(ctx, a, film); err != nil {
		return err
	}
	pictures, err := p.pictures(ctx, film, rungs, c)
	if err != nil {
		return err
	}
	return errors.Join(a.addAll(pictures), a.addAll(l.files())) // last, so that they are unpacked after what they name
}

// writeAudioTracks writes the audio tracks of a file, all with the same segments. video has the ends of the video's segments.
func (a *archive) writeAudioTracks(f File, info media.Info, video []float64) (all []*track, err error) {
	tracks, err := mp4.ReadTracks(f, f.Size())
	streams := slices.DeleteFunc(slices.Clone(info.Streams), func(s media.Stream) bool { return s.Type != "audio" })
	isOther := func(s media.Stream) bool { return s.Channels != 2 || s.SampleRate != sampleRate }
	if err != nil || len(tracks) != 1+len(streams) || slices.ContainsFunc(streams, isOther) {
		return nil, &ffmpeg.Error{Kind: ffmpeg.BadOutput, Msg: "The audio of the ladder is not stereo AAC."}
	}
	longest := 0
	for i := range tracks[1:] {
		t := &tracks[1+i]
		t.Packets = steadyPackets(*t)
		longest = max(longest, len(t.Packets))
	}
	for i, from := range tracks[1:] {
		t := &track{name: fmt.Sprint("audio-", i+1), codec: audioCodec, stream: streams[i], clock: sampleRate}
		if err := a.writeAudio(t, f, from.Header, from.Packets, audioEnds(video, longest)); err != nil {
			return nil, err
		}
		all = append(all, t)
	}
	return all, nil
}

// writeSubtitles writes the subtitle tracks of a film.
func (p Packer) writeSubtitles(ctx context.Context, a *archive, film Film) (all []*track, err error) {
	streams := slices.DeleteFunc(slices.Clone(film.Info.Streams), func(s media.Stream) bool { return !s.IsText() })
	if len(streams) == 0 {
		return nil, nil
	}
	file := ffmpeg.OwnFile{film.Path}
	input := slices.Concat(file.GuardArgs(media.MOV, ffmpeg.DemuxerList), []string{"-codec_whitelist", ffmpeg.MediaAndTextDecoders, "-i", file.URL()})
	texts, err := subtitles.Read(ctx, p.Runner, subtitles.Source{
		Dir: film.Dir, Paths: file, Names: []string{film.Path, filepath.Dir(film.Path)}, Input: input, Info: film.Info, Tracks: streams, Urgency: film.Urgency,
	})
	if err != nil {
		return nil, err
	}
	for i, s := range streams {
		t := &track{name: fmt.Sprint("subtitles-", i+1), stream: s}
		if err := a.add(t.name+"/"+captionsName, hls.WebVTT(subtitles.CuesOf(texts[s.Index]))); err != nil {
			return nil, err
		}
		all = append(all, t)
	}
	return all, nil
}

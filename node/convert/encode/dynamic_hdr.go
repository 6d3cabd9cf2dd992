package encode

import (
	"bytes"
	"cmp"
	"context"
	"errors"
	"fmt"
	"math"
	"os"
	"slices"
	"syscall"

	"malla/node/convert/note"
	"malla/node/convert/plan"
	"malla/node/ffmpeg"
	"malla/node/media"
	"malla/node/media/dynamichdr"
	"malla/node/media/mediafile"
)

// Encoders drop Dolby Vision and HDR10+. So FFmpeg lists that data while it reads the input, and malla puts it into the
// encoded frames by their times.

// A sourceFrame is a frame of the input.
type sourceFrame struct {
	seconds float64
	dynamichdr.Data
}

// A dynamicData has what the frames of an output get.
type dynamicData struct {
	dynamichdr.Findings
	plan        plan.DynamicHDR
	frames      []sourceFrame // by time, from the first that was encoded; empty if there is nothing to keep
	dolby, plus bool          // some frame has it
	lateStart   bool          // the first frame lacks a kind that others have
	notes       []note.Note
}

// maxDrift is by how many seconds the time of an encoded frame may differ from that of its source. Matroska rounds to milliseconds.
const maxDrift = 0.0021

var errUnmatched = errors.New("an encoded frame has the time of none in the input")

func (a attempt) frameData() ffmpeg.FrameData {
	film := a.Info.Main()
	return ffmpeg.FrameData{Path: a.Output, Index: film.Index, Codec: dynamichdr.Codec(film.Codec)}
}

// readDynamicData reads the [attempt.frameData] for the frames from a second on.
func readDynamicData(a attempt, first float64) (*dynamicData, error) {
	d := &dynamicData{plan: a.plan.Video.DynamicHDR()}
	var source, changed []byte // the latest RPU
	var err error
	d.Findings, err = a.frameData().Read(func(seconds float64, data dynamichdr.Data) {
		if !bytes.Equal(data.Dolby, source) {
			source, changed = data.Dolby, dynamichdr.WithActiveArea(data.Dolby, d.plan.Bars)
		}
		if data.Dolby = changed; seconds >= first-maxDrift {
			d.frames = append(d.frames, sourceFrame{seconds - first, data})
		}
	})
	if errors.Is(err, ffmpeg.ErrNoFrameData) {
		d.frames, err = nil, nil
	}
	slices.SortStableFunc(d.frames, func(a, b sourceFrame) int { return cmp.Compare(a.seconds, b.seconds) })
	d.complete()
	return d, err
}

// complete decides which kinds are kept, and gives the first RPU to the frames before it: Dolby Vision needs one in each.
func (d *dynamicData) complete() {
	firstDolby := slices.IndexFunc(d.frames, func(f sourceFrame) bool { return f.Dolby != nil })
	firstPlus := slices.IndexFunc(d.frames, func(f sourceFrame) bool { return f.Plus != nil })
	misplaced := d.plan.MovesPixels() && slices.ContainsFunc(d.frames, func(f sourceFrame) bool { return dynamichdr.HasWindows(f.Plus) })
	d.dolby, d.plus = firstDolby >= 0 && d.plan.KeepsDolby() && !d.Unknown, firstPlus >= 0 && !misplaced
	d.lateStart = firstDolby > 0 || firstPlus > 0
	if !d.dolby && (firstDolby >= 0 || d.Unknown) {
		d.notes = append(d.notes, note.DolbyVisionMissing.With())
	}
	if misplaced {
		d.notes = append(d.notes, note.HDR10PlusMissing.With())
	}
	for i := range d.frames {
		if f := &d.frames[i]; d.dolby && f.Dolby == nil {
			f.Dolby = d.frames[firstDolby].Dolby
		}
	}
}

// at returns the data of the frame that is shown so many seconds after the first.
func (d *dynamicData) at(seconds float64) (data dynamichdr.Data, err error) {
	i, _ := slices.BinarySearchFunc(d.frames, seconds, func(f sourceFrame, at float64) int { return cmp.Compare(f.seconds, at) })
	if i == len(d.frames) || i > 0 && seconds-d.frames[i-1].seconds < d.frames[i].seconds-seconds {
		i--
	}
	if math.Abs(d.frames[i].seconds-seconds) > maxDrift {
		return data, errUnmatched
	}
	if d.dolby {
		data.Dolby = d.frames[i].Dolby
	}
	if d.plus {
		data.Plus = d.frames[i].Plus
	}
	return data, nil
}

// addDynamicData puts the data into the frames of the output, which has a container. If one has no source, none gets any.
func (o outputEditor) addDynamicData(d *dynamicData, c media.Container) error {
	a, report := o.attempt, o.report
	report.Notes = note.Add(report.Notes, d.notes...)
	if !d.dolby && !d.plus {
		return nil
	}
	codec, unmatched := dynamichdr.Codec(a.plan.Video.Codec.ID), false
	with := func(packet []byte, data dynamichdr.Data) ([]byte, error) {
		packet, err := codec.WithPlus(packet, data.Plus)
		if err != nil {
			return nil, err
		}
		return codec.WithDolby(packet, data.Dolby)
	}
	err := o.rewriteVideo(c, func(packet []byte, seconds float64) ([]byte, error) {
		data, err := d.at(seconds)
		unmatched = unmatched || err != nil
		return with(packet, data)
	})
	if err == nil && unmatched {
		report.Notes = note.Add(report.Notes, d.missingNotes()...)
		return o.rewriteVideo(c, func(packet []byte, _ float64) ([]byte, error) { return with(packet, dynamichdr.Data{}) })
	}
	if report.hasDolby = d.dolby; d.dolby {
		report.Notes = note.Add(report.Notes, dolbyNotes(d.plan, d.Findings)...)
	}
	return err
}

func (d *dynamicData) missingNotes() (notes []note.Note) {
	if d.dolby {
		notes = append(notes, note.DolbyVisionMissing.With())
	}
	if d.plus {
		notes = append(notes, note.HDR10PlusMissing.With())
	}
	return notes
}

// dolbyNotes says how the Dolby Vision of an output differs from that of its input.
func dolbyNotes(p plan.DynamicHDR, found dynamichdr.Findings) []note.Note {
	notes := p.LayerNotes(found.Layer)
	if found.Damaged {
		notes = append(notes, note.DolbyVisionMended.With())
	}
	return notes
}

// rewriteVideo changes the frames of the output, which has a container.
func (o outputEditor) rewriteVideo(c media.Container, change media.FrameChange) (err error) {
	defer o.runner.FailOnPanic(&err)
	f, err := os.OpenFile(o.attempt.Output, os.O_RDWR, 0)
	if err != nil {
		return fmt.Errorf("change the frames: %w", err)
	}
	size, err := mediafile.RewriteVideo(f, o.report.Bytes, c, change)
	if err == nil {
		o.report.Bytes, err = size, f.Truncate(size)
	}
	switch err = errors.Join(err, f.Close()); {
	case err == nil:
		return nil
	case errors.Is(err, syscall.ENOSPC):
		return &ffmpeg.Error{Kind: ffmpeg.DiskFull, Msg: "This node does not have enough free space for the output."}
	case errors.Is(err, media.ErrLayout), errors.Is(err, dynamichdr.ErrSample):
		return &ffmpeg.Error{Kind: ffmpeg.BadOutput, Msg: "The Dolby Vision or HDR10+ data cannot be written: " + err.Error() + "."}
	}
	return fmt.Errorf("change the frames: %w", err)
}

// firstFrameData reads the first frame of a file that FFmpeg has written.
func firstFrameData(file ffmpeg.OwnFile, c media.Container, r *dynamichdr.Reader) (dynamichdr.Data, error) {
	f, err := file.Open(context.Background())
	if err != nil {
		return dynamichdr.Data{}, fmt.Errorf("read the first frame: %w", err)
	}
	defer f.Close()
	return r.FromSample(mediafile.FirstFrame(f, f.Size, c)), nil
}

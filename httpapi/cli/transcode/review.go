package transcode

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"malla/httpapi/api"
	"malla/httpapi/cli/local"
	"malla/httpapi/cli/outcome"
	"malla/node/media"
	"malla/node/media/mediafile"
)

// Without the option preserve, the preset save-space lost HDR, bit depth and audio codecs. A record has only the name of
// the preset, so such a result is reviewed once: compared with what the mesh would make now. This machine may have no
// FFmpeg, so the mesh describes both files, from their starts.

const saveSpace = "save-space"

// A reviewMark says that a result needs no review.
type reviewMark string

const (
	markFinal   reviewMark = "final"
	markInterim reviewMark = "interim" // until the mesh has finished its upgrade, and can preserve all
)

// preserves reports whether the options of a preset, a plan or a job keep what a film has.
func preserves(options json.RawMessage) bool {
	return outcome.OptionTexts(options)["preserve"] == "true"
}

// review reports whether the destination is finished after all, or why it must not be written.
func (f *conversion) review(ctx context.Context) (finished bool, err error) {
	if f.unreviewed == nil {
		return false, nil
	}
	record := *f.unreviewed
	lost, err := f.compareResult(ctx, record)
	f.unreviewed = nil
	protected := f.plan.isSource(f.to)
	if lost != "" && !protected && !f.dry {
		f.keepInput()
	} else if !f.reused { // otherwise an interrupted command may need it
		f.release(ctx, api.Job{})
	}

	switch {
	case err != nil:
		return false, fmt.Errorf("cannot tell whether %s has lost HDR, bit depth or audio: %w", f.to, local.WithoutPath(err))
	case lost != "" && protected:
		return false, fmt.Errorf("%s has lost %s, but is among the sources: move or delete it to convert again", f.to, lost)
	case lost != "":
		f.report.notice(fmt.Sprintf("%s is converted again: its earlier result has lost %s.", f.from, lost))
		return false, nil
	case !f.dry && record.Reviewed != f.mark:
		record.Reviewed = f.mark
		f.addRecord(record)
	}
	return true, f.acceptFinished(record)
}

// keepInput lets the conversion find a source that the review has uploaded.
func (f *conversion) keepInput() {
	if f.input.ID != "" && f.inPlace == nil {
		f.input.SHA256 = f.source.SHA256
		f.candidates = []api.KnownInput{f.input}
	}
	f.input, f.reused = api.KnownInput{}, false
}

// compareResult returns what the destination lacks that a new result would have, or "". It sets the mark for either.
func (f *conversion) compareResult(ctx context.Context, record resultRecord) (lost string, err error) {
	f.mark = markInterim
	if record.Reviewed == markInterim && f.upgrading.Load() {
		return "", nil
	}

	var wanted, got filmTraits
	planSource := func(input string) (err error) {
		wanted, err = f.plannedTraits(ctx, input)
		return err
	}
	describeResult := func(input string) (err error) {
		got, err = f.traitsOf(ctx, input)
		return err
	}

	err = errNeedsAll
	if f.inPlace == nil {
		err = f.lendStart(ctx, f.from, planSource)
	}
	if errors.Is(err, errNeedsAll) {
		err = f.provideInput(ctx)
		if err == nil {
			err = planSource(f.input.ID)
		}
	}
	if err != nil {
		return "", err
	}
	f.upgrading.Store(!wanted.preserved)
	if !wanted.preserved && record.Reviewed == markInterim {
		return "", nil
	}

	if err := f.lendStart(ctx, f.to, describeResult); err != nil {
		return "", err
	}
	lost = got.lacks(wanted)
	if lost == "" && wanted.preserved {
		f.mark = markFinal
	}
	return lost, nil
}

// errNeedsAll means that the start of a file is not enough, as when its index is at the end.
var errNeedsAll = errors.New("the mesh cannot read its start")

// leadingBytes returns where the part of an outline ends that is at the start of its file.
func leadingBytes(outline media.Outline) int64 {
	end := int64(media.VideoProbeBytes)
	for _, span := range slices.SortedFunc(slices.Values(outline.Spans), func(a, b media.Span) int { return cmp.Compare(a.From, b.From) }) {
		if span.From <= end {
			end = max(end, span.To)
		}
	}
	return end
}

// lendStart uploads the headers and the first frames of a file, and calls use with their ID.
func (f *conversion) lendStart(ctx context.Context, path string, use func(input string) error) error {
	file, err := os.Open(path)
	if err != nil {
		return err
	}
	defer file.Close()
	info, err := file.Stat()
	if err != nil {
		return err
	}
	outline, err := mediafile.OutlineOf(file, info.Size())
	if err != nil {
		return err
	}
	length := min(info.Size(), leadingBytes(outline))

	start := api.File{Name: filepath.Base(path), Body: io.NewSectionReader(file, 0, length), Size: length, Temporary: true}
	sent, err := api.Persist(ctx, func() (api.Media, error) { return f.client.UploadFile(ctx, start) })
	if err == nil {
		err = use(sent.ID)
		deleting, cancel := context.WithTimeout(context.WithoutCancel(ctx), 15*time.Second)
		defer cancel()
		_ = f.client.DeleteTempFile(deleting, sent.ID) // otherwise it expires
	}
	if api.StatusOf(err) != 0 && !outcome.StopsAll(err) && length < info.Size() {
		return fmt.Errorf("%w: %w", errNeedsAll, err)
	}
	return err
}

// canPreserve reports whether the release of the mesh has the option preserve.
func canPreserve(known api.Conversions) bool {
	return slices.ContainsFunc(known.Purposes, func(p api.Purpose) bool { return p.Name == saveSpace && preserves(p.Options) })
}

// Nodes below format level 10 give surround sound the bit rate of stereo. Such results are made again.

// isOutdated reports whether the destination, which has this record, may be such a result.
func (f *conversion) isOutdated(record resultRecord) bool {
	const aboveStereo = 220_000 // bits per second; the highest default is 192 kbit/s
	options := string(f.opts.Request.Options) + f.opts.PresetOptions
	choseRate := strings.Contains(options, `"bitrate"`) || strings.Contains(options, `"audio_bitrate"`)
	if record.FullAudio || choseRate || !slices.Contains([]string{"mp4", "m4a", "aac", "opus"}, f.plan.format) {
		return false
	}
	file, err := os.Open(f.to)
	if err != nil {
		return false
	}
	defer file.Close()
	return mediafile.HasSurroundBelow(file, record.Output.Size, aboveStereo)
}

// hasFullAudio reports whether the result of a job need not be made again. Older nodes show no recipe. If a newer
// one has repeated a job without the mark, the file does not need it.
func (f *conversion) hasFullAudio(job api.Job) bool {
	return strings.Contains(job.Recipe, "audio=by-track") || (job.Recipe != "" && f.outdated)
}

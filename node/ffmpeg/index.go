package ffmpeg

import (
	"context"
	"errors"
	"fmt"
	"os"
	"slices"
	"strconv"

	"malla/node/media"
	"malla/node/media/indexer"
	"malla/node/media/matroska"
)

// Index lists the video packets of the file at the absolute path without decoding them. It blocks
// while the file is read. A video that cannot be cut is not an error; the index's Unfit field says
// why. The error is [ErrUnfit] for a file without video, [ErrBusy] for a temporary problem of this
// node, the context's, or a system error.
func (r *Runner) Index(ctx context.Context, path string, info media.Info) (media.Index, error) {
	in := indexing{r, path, info}
	x, complaint, err := in.exact(ctx)
	switch {
	case err != nil:
	case x.LacksTimes() && info.IsSpliced():
		x.Unfit = UnfitSpliced
	case x.LacksTimes():
		return in.loose(ctx, x)
	case complaint != "" && x.Unfit == "":
		if x = (media.Index{Size: x.Size, Unfit: "It is damaged."}); onlyOfDecoder(complaint, info.Main()) {
			x, err = in.loose(ctx, x)
			x.Head = []media.Span{{To: x.Size}} // its errors would hide those that a hole causes
		}
	}
	return x, err
}

const UnfitSpliced = "Its tracks change midway."

// IndexCopy is like [Runner.Index] for the output of [transcode.Transcoder.Remux], but tolerates damage. A
// damaged or truncated video stays so in its copy, and the rest of it can still be played.
func (r *Runner) IndexCopy(ctx context.Context, path string, info media.Info) (media.Index, error) {
	x, _, err := indexing{r, path, info}.exact(ctx)
	return x.ForLevel9(), err // nodes of every version share it
}

// IndexBlocks is like [Runner.Index] for a Matroska file that was written to blocks. The file at path
// needs only its [media.Outline]. If ok is false, Index has to read the whole file.
func (r *Runner) IndexBlocks(ctx context.Context, path string, info media.Info, blocks *matroska.BlockLister) (x media.Index, ok bool) {
	if CheckPath(path) != nil || blocks.Size() != info.Size {
		return x, false
	}
	first := indexing{r, path, info}.firstPackets(ctx, blocks.FirstPackets())
	if first == nil {
		return x, false
	}
	return indexer.FromBlocks(blocks, first)
}

// IndexSamples is like [Runner.Index] for an MP4 file, but reads only its tables and its first packets. If ok
// is false, Index has to read the whole file.
func (r *Runner) IndexSamples(ctx context.Context, path string, info media.Info) (x media.Index, ok bool) {
	const compared = 48 // packets
	if CheckPath(path) != nil || info.Container != media.MOV {
		return x, false
	}
	first := indexing{r, path, info}.firstPackets(ctx, compared)
	f, err := os.Open(path)
	if err != nil {
		return x, false
	}
	defer f.Close()
	defer r.RecoverParser()
	if first != nil {
		first = indexer.ListSamples(f, info.Size, info.Main().Index, first)
	}
	if first == nil {
		return x, false
	}
	x, err = first.Index(media.Index{Size: info.Size}, f, info.Container)
	return x, err == nil && x.Unfit == ""
}

// An indexing lists the video packets of one file.
type indexing struct {
	runner *Runner
	path   string // absolute
	info   media.Info
}

// firstPackets lists the first n packets of a video. It returns nil if ffprobe has any complaint.
func (in indexing) firstPackets(ctx context.Context, n int) (first *indexer.PacketTable) {
	args := append([]string{"-read_intervals", "%+#" + strconv.Itoa(n)}, packetArgs(in.path, in.info.Container, in.info.Main().Index)...)
	unfit, complaint, err := in.runner.listRows(ctx, in.path, 0, child{path: in.runner.tools.FFprobe, args: args}, func() *RowWriter {
		first = &indexer.PacketTable{}
		return &RowWriter{Take: first.Take}
	})
	if err != nil || unfit != "" || complaint != "" {
		return nil
	}
	return first
}

// exact is like [Runner.Index] but also returns FFmpeg's error messages.
func (in indexing) exact(ctx context.Context) (x media.Index, complaint string, err error) {
	film, ok := in.info.Video()
	if !ok {
		return x, "", &Error{Kind: Unfit, Msg: "The file has no video."}
	}
	if err := CheckPath(in.path); err != nil {
		return x, "", err
	}
	x.Size = in.info.Size
	x.Unfit = in.info.Container.Uncuttable()
	if x.Unfit != "" {
		return x, "", nil
	}
	var table *indexer.PacketTable
	lister := child{path: in.runner.tools.FFprobe, args: packetArgs(in.path, in.info.Container, film.Index)}
	x.Unfit, complaint, err = in.runner.listRows(ctx, in.path, in.info.Size, lister, func() *RowWriter {
		table = &indexer.PacketTable{}
		return &RowWriter{Take: table.Take}
	})
	if err != nil || x.Unfit != "" {
		return x, "", err
	}
	f, err := os.Open(in.path)
	if err != nil {
		return media.Index{}, "", fmt.Errorf("index: %w", err)
	}
	defer f.Close()
	if x, err = table.Index(x, f, in.info.Container); err != nil {
		return media.Index{}, "", fmt.Errorf("index: %w", err)
	}
	return x, complaint, nil
}

// listRows runs a child that lists the packets of a file. Each try writes to a new result of begin.
// If the file is to blame for a failure, unfit says so.
func (r *Runner) listRows(ctx context.Context, path string, size int64, c child, begin func() *RowWriter) (unfit, complaint string, err error) {
	c.launch, c.limits = r.tools.launch(), r.ReadLimits(size, Quick)
	res, err := examine(ctx, path, c.limits, func() (outcome, error) {
		c.stdout = begin()
		return runChild(ctx, c)
	})
	switch {
	case errors.Is(err, indexer.ErrTooMany):
		return "It has too many pictures.", "", nil
	case errors.Is(err, errWall):
		return "Its index takes too long to read.", "", nil
	case err != nil:
		return "", "", fmt.Errorf("index: %w", err)
	case !res.ok:
		return "Its packets cannot be read.", "", nil
	}
	return "", VideoErrors(openH264Lines.ReplaceAllString(res.stderr, "")), nil
}

// packetArgs returns the ffprobe arguments that list a stream's packets.
func packetArgs(path string, c media.Container, stream int) []string {
	args := ffprobeArgs("error", "-print_format", "compact=nokey=1",
		"-select_streams", strconv.Itoa(stream),
		"-show_entries", packetEntries)
	if c == media.MOV {
		// The sample table has all we need, so the media data may be a hole in a sparse file. A
		// parser would report that as damage.
		args = append(args, "-fflags", "noparse")
	}
	args = slices.Concat(args, pastHolesArgs(c), guardArgs(c, probeList))
	return append(args, "-i", "file:"+path)
}

// packetEntries is what a [indexer.PacketTable] takes.
const packetEntries = "packet=pts,size,pos,flags:stream=r_frame_rate,time_base:format=start_time"

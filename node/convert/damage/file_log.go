package damage

import (
	"math"
	"regexp"
	"strings"

	"malla/node/ffmpeg"
	"malla/node/media"
)

// A fileLog is the [frameLog] of a whole file that nothing has been compared with. So it counts more kinds of errors, and
// records what would raise a suspicion in a conversion.
type fileLog struct {
	*frameLog
	progress func(second float64)

	opened bool   // FFmpeg has probed the file; it decodes those frames again
	keyed  bool   // a keyframe was shown
	leadIn []Spot // errors of the video before that; they are damage only if the file begins with a keyframe

	failed map[ffmpeg.Culprit]bool // who has logged any error
	paused map[string]bool         // type of track -> one has a gap of [MinOutage]
	cutOff bool                    // the demuxer has missed bytes at the end
	unread bool                    // the disk may have failed
}

var (
	cutOffLine = regexp.MustCompile(`File ended prematurely|: partial file`)
	unreadLine = regexp.MustCompile(`Input/output error|Stale file handle|Host is down|No such device|not connected|timed out|Read error`)

	// leadingLine matches the errors about pictures that refer to others before the start of the file.
	leadingLine = regexp.MustCompile(`Could not find ref with|constructing the frame RPS|undecodable NALU|first frame is no keyframe`)
)

func newFileLog(s Scope, progress func(second float64)) *fileLog {
	l := &fileLog{frameLog: newFrameLog(s), progress: progress, failed: map[ffmpeg.Culprit]bool{}, paused: map[string]bool{}}
	for i, t := range l.tracks {
		const queued = 12 // audio frames that FFmpeg may have decoded, but not yet logged
		switch {
		case isStream(s.Info) || mayBeRecording(s.Info):
		case t.Type == "video":
			l.tracks[i].edge = math.Inf(-1)
		case t.FrameSeconds() > 0: // many intact files have half a frame or a tag after the last one
			l.tracks[i].edge = queued * t.FrameSeconds()
		}
	}
	return l
}

// isStream reports whether a file may begin and end at any byte.
func isStream(info media.Info) bool { return info.Container.IsMPEG() || info.Container.IsRawVideo() }

func (l *fileLog) take(row []string) error {
	line := row[0]
	if strings.HasSuffix(line, "] k=1") { // half of all lines
		l.keyed = l.keyed || strings.HasPrefix(line, "["+keyframeLogger)
		return nil
	}

	if t, at := l.frameIn(line); t != nil {
		if t.began && at-t.end >= MinOutage {
			l.paused[t.Type] = true
		}
		l.frame(t, at)
		l.progress(t.end)
		return nil
	}

	if strings.HasPrefix(line, "[info] ") { // it may quote the tags of the file
		l.opened = l.opened || strings.HasPrefix(line, "[info] Input #0")
		return nil
	}
	l.takeError(line)
	return nil
}

func (l *fileLog) takeError(line string) {
	const longestLeadIn = 20 // seconds; some videos have no keyframes
	l.unread = l.unread || unreadLine.MatchString(line)
	l.cutOff = l.cutOff || cutOffLine.MatchString(line)

	culprit := ffmpeg.SuspectOf(line, l.scope.Info)
	if culprit == "" || (culprit != ffmpeg.Demuxer && !l.opened) {
		return
	}

	l.failed[culprit] = true
	at := l.videoEnd()
	switch {
	case culprit != ffmpeg.VideoDecoder || l.keyed || at > longestLeadIn:
		l.fail(culprit)
	case !leadingLine.MatchString(line) && ffmpeg.CulpritOf(line, l.scope.Info) != "": // some encoders put junk into the first packet
		l.leadIn = Merge(append(l.leadIn, Spot{From: at, To: at}))
	}
}

// videoEnd returns the second that the video has reached.
func (l *fileLog) videoEnd() (end float64) {
	for _, t := range l.tracks {
		if t.Type == "video" {
			end = max(end, t.end)
		}
	}
	return end
}

// lateStarts returns the starts that errors have cost the tracks of a type. A track that never began lacks all.
func (l *fileLog) lateStarts(of ffmpeg.Culprit) (spots []Spot) {
	info := l.scope.Info
	for _, t := range l.tracks {
		from, to := max(0, t.Start-info.StartTime()), t.start
		if !t.began {
			to = info.Duration
		}
		explained := t.began && (isStream(info) || to-from < minStart)
		if t.Type == string(of) && l.failed[of] && !explained {
			spots = append(spots, Spot{From: from, To: to, Missing: to - from})
		}
	}
	return spots
}

// silentTracks returns the indexes of the streams that have given neither a frame nor an error.
func (l *fileLog) silentTracks() (indexes []int) {
	for _, t := range l.tracks {
		if !t.began && !l.failed[ffmpeg.Culprit(t.Type)] {
			indexes = append(indexes, t.Index)
		}
	}
	return indexes
}

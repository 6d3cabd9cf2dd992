package matroska

import (
	"cmp"

	"malla/node/media"
	"malla/node/media/internal/binio"
)

const idDefaultDuration = 0x23e383

// WriteFrameRate replaces the frame rate that the first track of f, which r reads, declares. It changes nothing if
// there is none, or no room for the new one.
func WriteFrameRate(f binio.EditableFile, r *binio.Reader, rate media.Rational) (err error) {
	eachPart(r, func(p segmentPart) {
		if p.id != idTracks || p.to-p.at > maxTracks {
			return
		}
		tracks := append([]byte(nil), r.Read(p.at, int(p.to-p.at))...)
		field := childOf(childOf(tracks, idTrackEntry), idDefaultDuration)
		nanos := binio.Pack(int64(1e9) * rate.Den / rate.Num)
		if len(field) == 0 || len(field) > len(nanos) || binio.Uint(nanos[:len(nanos)-len(field)]) != 0 {
			return
		}
		copy(field, nanos[len(nanos)-len(field):])
		updateChecksum(tracks)
		_, err = f.WriteAt(tracks, p.at)
	})
	return cmp.Or(err, r.Err)
}

package mp4

import (
	"malla/node/media"
	"malla/node/media/internal/binio"
)

// Where an unfinished download has zeros in place of a fragment, FFmpeg reports no error. It goes on if an index lists all
// fragments, and stops otherwise.

const zeroKind = "\x00\x00\x00\x00"

// ZeroedFrom returns the offset at which zeros stop FFmpeg in a fragmented file, or else its size. Zeros after the closing
// mfra box are padding.
func ZeroedFrom(r *binio.Reader) int64 {
	if !IsFragmented(r) || indexedFragments(r) != nil {
		return r.Size
	}
	for at := int64(0); ; {
		next, ok := boxAt(r, at, r.Size)
		switch {
		case ok && next.kind != "mfra":
			at = next.to
		case next.kind == zeroKind:
			return at
		default:
			return r.Size
		}
	}
}

// IsCutOff reports whether the file ends inside the box of its packets. FFmpeg does not notice that if it ends between two of them.
func IsCutOff(r *binio.Reader) bool {
	for at := int64(0); at < r.Size; {
		next, ok := boxAt(r, at, r.Size)
		if !ok {
			return next.kind == "mdat" && next.to > r.Size
		}
		at = next.to
	}
	return false
}

// ZeroedFragments returns the seconds of the fragments that zeros have replaced, if an index lists all fragments.
func ZeroedFragments(r *binio.Reader) (lost []media.Period) {
	for _, f := range indexedFragments(r) {
		if next, _ := boxAt(r, f.at, r.Size); next.kind == zeroKind {
			lost = append(lost, f.Period)
		}
	}
	return lost
}

type indexedFragment struct {
	media.Period
	at int64
}

// indexedFragments reads the sidx box before the first fragment (ISO/IEC 14496-12, section 8.16.3). It returns nil unless that
// covers the whole file.
func indexedFragments(r *binio.Reader) (all []indexedFragment) {
	const entryBytes, mostBytes = 12, 32 + 12<<16
	sidx := leadingIndex(r)
	b, width := r.ReadUpTo(sidx.from, int(min(sidx.to-sidx.from, mostBytes))), 4
	if len(b) > 0 && b[0] == 1 {
		width = 8
	}
	entries := 16 + 2*width
	if len(b) < entries || binio.Uint(b[8:12]) == 0 {
		return nil
	}

	perSecond, second := float64(binio.Uint(b[8:12])), 0.0
	at := sidx.to + int64(min(binio.Uint(b[12+width:][:width]), uint64(r.Size)))
	for b = b[entries:]; len(b) >= entryBytes; b = b[entryBytes:] {
		next := second + float64(binio.Uint(b[4:8]))/perSecond
		all = append(all, indexedFragment{media.Period{From: second, To: next}, at})
		at, second = at+int64(binio.Uint(b[:4])&^(1<<31)), next
	}
	if at < r.Size-r.Size/20 { // more than the closing box follows
		return nil
	}
	return all
}

// leadingIndex returns the first sidx box if it precedes the packets, or else an empty box.
func leadingIndex(r *binio.Reader) box {
	for at, n := int64(0), 0; n < maxChildren; n++ {
		next, ok := boxAt(r, at, r.Size)
		if !ok || next.kind == "mdat" {
			break
		}
		if next.kind == "sidx" {
			return next
		}
		at = next.to
	}
	return box{}
}

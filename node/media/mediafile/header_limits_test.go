package mediafile

import (
	"encoding/binary"
	"runtime"
	"strings"
	"testing"

	"malla/node/media"
)

// longEBML is [ebml] for content of any size.
func longEBML(id string, children ...string) string {
	body := strings.Join(children, "")
	return id + string(binary.BigEndian.AppendUint64(nil, 1<<56|uint64(len(body)))) + body
}

// crowdedFile is a film that has very many small parts.
type crowdedFile struct {
	container media.Container
	data      string
}

func crowdedFiles() map[string]crowdedFile {
	const info, tracks, chapters, tags, cluster = "\x15\x49\xa9\x66", "\x16\x54\xae\x6b", "\x10\x43\xa7\x70", "\x12\x54\xc3\x67", "\x1f\x43\xb6\x75"
	many := func(part string) string { return strings.Repeat(part, 1<<20/len(part)) }
	mkv := func(parts ...string) crowdedFile {
		return crowdedFile{media.Matroska, ebml("\x1a\x45\xdf\xa3") + longEBML("\x18\x53\x80\x67", parts...)}
	}
	video := ebml("\xd7", "\x01") + ebml("\x83", "\x01")
	sound := ebml("\xae", ebml("\xd7", "\x02"), ebml("\x73\xc5", "\x02"), ebml("\x83", "\x02"), ebml("\x86", "A_EAC3"))
	usual := ebml(tracks, ebml("\xae", video), strings.Repeat(sound, 60))
	longTag := longEBML("\x73\x73", ebml("\x63\xc0", ebml("\x63\xc5", "\x02")), longEBML("\x67\xc8", longEBML("\x44\x87", many("x"))))

	return map[string]crowdedFile{
		"padding in a cluster":    mkv(usual, longEBML(cluster, many("\xec\x80"))),
		"groups in a cluster":     mkv(usual, longEBML(cluster, strings.Repeat(ebml("\xa0", ebml("\xa1", "\x81\x00\x00\x00")), 2000))),
		"padding in a track":      mkv(longEBML(tracks, longEBML("\xae", many("\xec\x80"), video))),
		"tracks":                  mkv(longEBML(tracks, many("\xae\x80"))),
		"titles":                  mkv(longEBML(info, many("\x7b\xa9\x80")), usual),
		"chapters":                mkv(usual, longEBML(chapters, longEBML("\x45\xb9", many("\xb6\x80")))),
		"tags":                    mkv(usual, longEBML(tags, many("\x73\x73\x80"))),
		"one tag for all tracks":  mkv(usual, longEBML(tags, longTag)),
		"references to chapters":  {media.MOV, mp4Box("moov", strings.Repeat(mp4Box("trak", mp4Box("tref", mp4Box("chap", many("1234")))), 4))},
		"languages of MP4 tracks": {media.MOV, mp4Box("moov", strings.Repeat(mp4Box("trak", mp4Box("mdia", mp4Box("elng", many("x")))), 16))},
	}
}

func TestHeaderAndEndingOfCrowdedFilesTakeLittleMemory(t *testing.T) {
	const most = 24 << 20 // bytes, including garbage
	for name, file := range crowdedFiles() {
		f := strings.NewReader(file.data)
		var before, after runtime.MemStats
		runtime.ReadMemStats(&before)
		ReadHeader(f, f.Size(), file.container)
		AddEnding(f, f.Size(), &media.Info{Container: file.container, Kind: media.Video, Streams: []media.Stream{{Type: "video", Width: 2, Height: 2}}})
		runtime.ReadMemStats(&after)

		if got := after.TotalAlloc - before.TotalAlloc; got > most {
			t.Errorf("%s: got %d MiB allocated, want at most %d", name, got>>20, most>>20)
		}
	}
}

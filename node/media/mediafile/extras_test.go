package mediafile

import (
	"encoding/binary"
	"strings"
	"testing"

	"malla/node/media"
)

var filesWithExtras = []struct {
	container  media.Container
	data, want string
}{
	{media.MOV, "\x00\x00\x00\x19moov\x00\x00\x00\x11udta\x00\x00\x00\x09XMP_x", "moov/udta/XMP_"},
	{media.MOV, "\x00\x00\x00\x09free\x00\x00\x00\x00\x09mdatxSEFT", "trailer"},
	{media.WAV, "RIFF....WAVEdata\x01\x00\x00\x00x\x00cue \x01\x00\x00\x00x", "cue"},
	{media.AVI, "RIFF....AVI LIST\x0e\x00\x00\x00hdrlIDIT\x02\x00\x00\x00xx", "IDIT"},
	{media.Matroska, "\x18\x53\x80\x67\xff\x10\x43\xa7\x70\x86\x45\xb9\x80\x45\xb9\x80", "second EditionEntry"},
	{media.Matroska, "\x18\x53\x80\x67\xff\x16\x54\xae\x6b\x88\xae\x86\xe0\x84\x54\xaa\x81\x08", "Video/54AA"},
	{media.MOV, "\x00\x00\x00\x0bfreeGPS", "free"},
	{media.Matroska, "\x18\x53\x80\x67\xff\x16\x54\xae\x6b\x87\xae\x85\xe0\x83\x9d\x81\x01", media.InterlacingExtra},
	{media.Matroska, "\x18\x53\x80\x67\xff\x16\x54\xae\x6b\x8b\xae\x89\xe0\x87\x55\xb0\x84\x55\xbc\x81\x08", "Colour/55BC"},
	{media.MOV, "\x00\x01\x00\x09free" + strings.Repeat("\x00", 1<<16) + "x", "free"},
	{media.MOV, videoWith("\x00\x00\x00\x28clap" + aperture(60)), "moov/trak/mdia/minf/stbl/stsd/clap"},
	{media.MOV, videoWith("\x00\x00\x00\x28clap"+aperture(64)) + "\x00\x00\x00\x0afree00x", "trailer"},
	{media.AVI, "RIFF....AVI JUNK\x0a\x00\x00\x00VirtualDubJUNK\x04\x00\x00\x00PENT", "JUNK"},
	{media.MOV, mp4Box("moov", mp4Box("trak", editAt("\x01\x00")+editAt("\x00\x80"))), "playback speed"},
	{media.MOV, strings.NewReplacer("vide", "sbtl", "avc1"+strings.Repeat("\x00", 9), "tx3g12345678\xc0").Replace(videoWith("")), "forced subtitles"},
	{media.Matroska, trackIn("cmn", "chi"), "exact language of a track"},
	{media.Matroska, trackIn("es-419", "spa"), "exact language of a track"},
	{media.Matroska, trackIn("zh", "chi") + "x", "Segment/trailer"},
	{media.FLV, "FLV", "flv"},
}

// trackIn returns a Matroska file whose track has a language tag and a short code.
func trackIn(tag, code string) string {
	return "\x18\x53\x80\x67\xff" + ebml("\x16\x54\xae\x6b", ebml("\xae", ebml("\x22\xb5\x9d", tag), ebml("\x22\xb5\x9c", code)))
}

func mp4Box(kind, content string) string {
	return string(binary.BigEndian.AppendUint32(nil, uint32(8+len(content)))) + kind + content
}

// videoWith returns an MP4 whose video has 64×48 pixels and these boxes.
func videoWith(boxes string) string {
	zeros := func(n int) string { return strings.Repeat("\x00", n) }
	entry := mp4Box("avc1", zeros(24)+"\x00\x40\x00\x30"+zeros(50)+boxes)
	return mp4Box("moov", mp4Box("trak", mp4Box("mdia", mp4Box("hdlr", zeros(8)+"vide")+mp4Box("minf", mp4Box("stbl", mp4Box("stsd", zeros(8)+entry))))))
}

func editAt(rate string) string {
	return mp4Box("edts", mp4Box("elst", "\x00\x00\x00\x00\x00\x00\x00\x01long....\x00"+rate+"\x00"))
}

func aperture(width uint32) string {
	data, _ := binary.Append(nil, binary.BigEndian, []uint32{width, 1, 48, 1, 0, 1, 0, 1})
	return string(data)
}

func TestExtrasNameWhatIsUnknown(t *testing.T) {
	for _, row := range filesWithExtras {
		if got, err := Extras(strings.NewReader(row.data), int64(len(row.data)), row.container); err != nil || len(got) != 1 || got[0].Name != row.want {
			t.Errorf("got %+v and %v, want %s", got, err, row.want)
		}
	}
}

func FuzzExtras(f *testing.F) {
	for _, row := range filesWithExtras {
		f.Add(row.data)
	}
	f.Fuzz(func(t *testing.T, data string) {
		for container := range extraWalkers {
			if got, err := Extras(strings.NewReader(data), int64(len(data)), container); err != nil || len(got) > media.MaxExtras+1 {
				t.Errorf("%s: got %d extras and %v", container, len(got), err)
			}
		}
	})
}

// dataFilm returns an MP4 with a data track of so many samples, which all are the size of its own first box.
func dataFilm(samples byte) string {
	const one, none = "\x00\x00\x00\x01", "\x00\x00\x00\x00"
	count := string([]byte{samples, 0, 0, 1})
	table := mp4Box("stsz", none+"\x00\x00\x00\x0c"+count) + mp4Box("stsc", none+one+one+count+one) + mp4Box("stco", none+one+none)
	return mp4Box("mdat", "face") + mp4Box("moov", mp4Box("trak", mp4Box("mdia", mp4Box("hdlr", none+none+"meta")+mp4Box("minf", mp4Box("stbl", table)))))
}

func TestCameraDataIsMadeOnlyIfNeededAndSmall(t *testing.T) {
	for _, row := range []struct {
		file, want string
		ok         bool
	}{
		{dataFilm(0), "face", true}, {videoWith("") + mp4Box("beam", "x"), "beam", true}, {videoWith(""), "", true},
		{dataFilm(1), "", false}, {mp4Box("moov", mp4Box("mvex", "")), "", false},
	} {
		got, ok := CameraData(strings.NewReader(row.file), int64(len(row.file)))
		if ok != row.ok || (got == nil) != (row.want == "") || !strings.Contains(string(got), row.want) {
			t.Errorf("got %q and %v, want %q and %v", got, ok, row.want, row.ok)
		}
	}
}

func FuzzCameraData(f *testing.F) {
	f.Add(dataFilm(0))
	f.Add(videoWith("") + mp4Box("beam", "x"))
	f.Fuzz(func(t *testing.T, data string) {
		if got, ok := CameraData(strings.NewReader(data), int64(len(data))); !ok && got != nil || len(got) > 2*media.MaxCameraData {
			t.Errorf("got %d bytes and %v", len(got), ok)
		}
	})
}

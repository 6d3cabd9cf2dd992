package mediafile

import (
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
	{media.Matroska, "\x18\x53\x80\x67\xff\x16\x54\xae\x6b\x87\xae\x85\xe0\x83\x9d\x81\x01", "Video/9D"},
	{media.Matroska, "\x18\x53\x80\x67\xff\x16\x54\xae\x6b\x8b\xae\x89\xe0\x87\x55\xb0\x84\x55\xbc\x81\x08", "Colour/55BC"},
	{media.FLV, "FLV", "flv"},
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

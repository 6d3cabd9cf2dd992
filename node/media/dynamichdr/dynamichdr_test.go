package dynamichdr_test

import (
	"bytes"
	"slices"
	"testing"

	"malla/node/media"
	"malla/node/media/dynamichdr"
	"malla/node/media/mediatest"
)

type sample = mediatest.RPU

var slice = mediatest.HEVCUnit(1, []byte{0x80, 1, 2})

func TestReaderGivesEachFrameACompleteRPU(t *testing.T) {
	bars := [4]int{1, 2, 3, 4}
	damaged := sample{Number: 9}.Unit()
	damaged[20] ^= 0x40
	unknown := sample{Number: 9}.Content()
	unknown[0] ^= 0x80
	for name, row := range map[string]struct {
		second []byte
		want   sample
		found  dynamichdr.Findings
	}{
		"its own":    {sample{Number: 2}.Unit(), sample{Number: 2}, dynamichdr.Findings{}},
		"none":       {nil, sample{Number: 1, Bent: true}, dynamichdr.Findings{}},
		"compressed": {sample{Compressed: true, Bars: bars}.Unit(), sample{Number: 1, Bent: true, Bars: bars}, dynamichdr.Findings{}},
		"a minimal layer": {sample{Number: 2, Bent: true, Layer: "minimal"}.Unit(), sample{Number: 2, Bent: true},
			dynamichdr.Findings{Layer: dynamichdr.MinimalLayer}},
		"a full layer": {sample{Number: 2, Bent: true, Layer: "full"}.Unit(), sample{Number: 2}, dynamichdr.Findings{Layer: dynamichdr.FullLayer}},
		"damaged":      {damaged, sample{Number: 1, Bent: true}, dynamichdr.Findings{Damaged: true}},
		"unknown":      {mediatest.RPUUnit(unknown), sample{Number: 1, Bent: true}, dynamichdr.Findings{Unknown: true}},
	} {
		r := dynamichdr.Reader{Codec: dynamichdr.HEVC}
		r.FromSample(sample{Number: 1, Bent: true}.Unit())
		if got := r.FromSample(slices.Concat(slice, row.second)).Dolby; !bytes.Equal(got, row.want.Encode()) || r.Findings != row.found {
			t.Errorf("%s: got %x and %+v, want %x and %+v", name, got, r.Findings, row.want.Encode(), row.found)
		}
	}
}

func TestReaderWaitsForTheRPUThatOthersReferTo(t *testing.T) {
	r := dynamichdr.Reader{Codec: dynamichdr.HEVC}
	if got := r.FromSample(sample{Compressed: true}.Unit()); got.Dolby != nil || r.Findings != (dynamichdr.Findings{}) {
		t.Errorf("got %x and %+v, want nothing", got.Dolby, r.Findings)
	}
}

func TestReaderFindsHDR10PlusAmongOtherMessagesAndKeepsIt(t *testing.T) {
	r, want := dynamichdr.Reader{Codec: dynamichdr.HEVC}, mediatest.HDR10Plus(0)
	first := r.FromStream(append([]byte{0, 0, 0, 1}, mediatest.SEIUnit([]byte("\xb5\x00\x31GA94"), want)[4:]...))
	if second := r.FromStream(nil); !bytes.Equal(first.Plus, want) || !bytes.Equal(second.Plus, want) || dynamichdr.HasWindows(want) {
		t.Errorf("got %x and %x, want %x", first.Plus, second.Plus, want)
	}
}

func TestActiveAreaChangesAlone(t *testing.T) {
	got := dynamichdr.WithActiveArea(sample{Number: 5, Bent: true, Bars: [4]int{1, 2, 30, 40}}.Encode(), func(bars [4]int) [4]int {
		return [4]int{bars[0] - 35, bars[1] - 35, 2 * bars[2], 2 * bars[3]}
	})
	if want := (sample{Number: 5, Bent: true, Bars: [4]int{2, 4, 0, 5}}).Encode(); !bytes.Equal(got, want) {
		t.Errorf("got %x, want %x", got, want)
	}
}

func TestUnitsOfHEVCGoWhereDecodersExpectThem(t *testing.T) {
	const delimiter, endOfSequence, layerUnit = 35, 36, 63
	end, rpu, plus := mediatest.HEVCUnit(endOfSequence, nil), sample{Number: 1}, mediatest.HDR10Plus(1)
	got, _ := dynamichdr.HEVC.WithPlus(slices.Concat(slice, mediatest.HEVCUnit(layerUnit, []byte{1}), sample{}.Unit(), end), plus)
	got, _ = dynamichdr.HEVC.WithDolby(got, rpu.Encode())
	if want := slices.Concat(mediatest.HEVCUnit(delimiter, []byte{0x50}), mediatest.SEIUnit(plus), slice, rpu.Unit(), end); !bytes.Equal(got, want) {
		t.Errorf("got %x, want %x", got, want)
	}
}

// hiddenAndShown is a sample of AV1 with two frames.
var hiddenAndShown = []byte{0x32, 1, 7, 0x32, 1, 8}

func TestMetadataOfAV1PrecedesTheShownFrame(t *testing.T) {
	for _, size := range []int{250, 255, 256, 257, 600} {
		content := append(sample{}.Content(), make([]byte, size-len(sample{}.Encode()))...)
		want := dynamichdr.Data{Dolby: mediatest.WithChecksum(content), Plus: mediatest.HDR10Plus(0)}
		with, _ := dynamichdr.AV1.WithPlus(hiddenAndShown, want.Plus)
		with, _ = dynamichdr.AV1.WithDolby(with, want.Dolby)
		got := (&dynamichdr.Reader{Codec: dynamichdr.AV1}).FromSample(with)
		if !bytes.Equal(got.Dolby, want.Dolby) || !bytes.Equal(got.Plus, want.Plus) || !bytes.HasPrefix(with, hiddenAndShown[:3]) ||
			!bytes.HasSuffix(with, hiddenAndShown[3:]) {
			t.Errorf("%d bytes: got %x", size, with)
		}
	}
}

func TestFirstLayerIsFoundAmongOtherBytes(t *testing.T) {
	rpuStart := sample{}.Unit()[4:7]
	start := slices.Concat(rpuStart, []byte("cluster"), rpuStart, slice, sample{Layer: "full"}.Unit(), []byte("audio"))
	if got := dynamichdr.FirstLayer(start); got != dynamichdr.FullLayer {
		t.Errorf("got %v, want the full one", got)
	}
}

// The checksum is added, or no change would reach the parser.
func FuzzRPU(f *testing.F) {
	for _, s := range []sample{{}, {Layer: "full", Bent: true}, {Layer: "minimal"}, {Compressed: true}} {
		f.Add(s.Content())
	}
	f.Add([]byte("\b00A2X0"))  // it ends before its display
	f.Add([]byte("\b00A2Y2x")) // it refers to a mapping with other numbers of bits
	f.Fuzz(func(t *testing.T, content []byte) {
		r := dynamichdr.Reader{Codec: dynamichdr.HEVC}
		r.FromSample(sample{}.Unit())
		rpu := r.FromSample(mediatest.RPUUnit(content)).Dolby
		moved := dynamichdr.WithActiveArea(rpu, func([4]int) [4]int { return [4]int{-1, 1 << 20, 3, 4} })
		again := dynamichdr.Reader{Codec: dynamichdr.HEVC}
		got := again.FromSample(mediatest.RPUUnit(rpu[:len(rpu)-5])).Dolby
		if len(rpu) <= 8<<10 && (!bytes.Equal(got, rpu) || again.Layer != dynamichdr.NoLayer) || len(moved) > len(rpu) {
			t.Errorf("got %x from %x, want it to stay", got, rpu)
		}
	})
}

func FuzzSamples(f *testing.F) {
	want := dynamichdr.Data{Dolby: sample{}.Encode(), Plus: mediatest.HDR10Plus(1)}
	av1, _ := dynamichdr.AV1.WithDolby(hiddenAndShown, want.Dolby)
	f.Add(av1)
	f.Add(slices.Concat(mediatest.SEIUnit(want.Plus), slice, sample{}.Unit()))
	f.Fuzz(func(t *testing.T, packet []byte) {
		dynamichdr.FirstLayer(packet)
		for _, c := range []dynamichdr.Codec{dynamichdr.HEVC, dynamichdr.AV1} {
			(&dynamichdr.Reader{Codec: c}).FromStream(packet)
			light := dynamichdr.Light{Mastering: media.Mastering{Max: 1}, Level: media.LightLevel{MaxCLL: 1000}}
			if once, err := c.WithLight(packet, light); err == nil {
				if twice, err := c.WithLight(once, light); err != nil || !bytes.Equal(once, twice) {
					t.Errorf("%s: got %x, %v, want the light only once in %x", c, twice, err, once)
				}
			}
			with, err := c.WithPlus(packet, want.Plus)
			if err == nil {
				with, err = c.WithDolby(with, want.Dolby)
			}
			got := (&dynamichdr.Reader{Codec: c}).FromSample(with)
			if err == nil && (got.Dolby != nil || got.Plus != nil) && (!bytes.Equal(got.Dolby, want.Dolby) || !bytes.Equal(got.Plus, want.Plus)) {
				t.Errorf("%s: got %x, want %x", c, got, want)
			}
		}
	})
}

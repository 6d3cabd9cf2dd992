package ffmpegtest

import (
	"cmp"
	_ "embed"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"testing"

	"malla/blobs/files"
	"malla/node/ffmpeg"
	"malla/node/nodetest/suite"
)

//go:embed card.sh
var cardScript string

// A Card is a pretended graphics card of Intel or NVIDIA. It encodes three videos at once, has a keyframe in every 12 frames unless
// it is told otherwise, and rejects what the help of the real encoder does not have. CI runs it with each supported FFmpeg.
type Card struct {
	Tools *ffmpeg.Tools // of a machine with this card

	t       testing.TB
	dir     string
	devices int
	nvidia  bool
}

// A Switch is a way in which a [Card] misbehaves.
type Switch string

// The switches.
const (
	NoDriver      Switch = "no_driver"
	Fails         Switch = "fails"
	Hangs         Switch = "hangs"
	Waits         Switch = "waits" // keeps its session while [Card.Hold] lasts
	Chatters      Switch = "chatters"
	FullMemory    Switch = "full_memory" // has room for one video
	LargeOnly     Switch = "large_only"  // needs 384 columns
	Pads          Switch = "pads"        // to 16 rows
	WrongPictures Switch = "wrong_pictures"
	OtherHeader   Switch = "other_header"
	Coarse        Switch = "coarse"     // its scale of quality is 8 off
	HighRates     Switch = "high_rates" // whatever bit rate it is told
	BadDecoder    Switch = "bad_decoder"
	BadScaler     Switch = "bad_scaler"
	OtherCurve    Switch = "other_curve"
	NoToneMapping Switch = "no_tone_mapping"
)

// NewCard returns a card with these encoders, of NVENC, or of Quick Sync and VA-API. Its FFmpeg has video encoders in software only for
// the same codecs, so that the card's tests are short.
func NewCard(t testing.TB, encoders ...string) *Card {
	t.Helper()
	if _, err := exec.LookPath("flock"); err != nil {
		suite.Missing(t, "flock")
	}
	c := &Card{t: t, dir: t.TempDir(), nvidia: strings.HasSuffix(encoders[0], "_nvenc")}
	c.Tools = Scripted(t, fmt.Sprintf("card='%s'\n%s", c.dir, cardScript), "")
	c.Tools.Root = filepath.Join(c.dir, "root")
	for _, name := range encoders {
		if !c.Tools.Has(name) {
			t.Skipf("this FFmpeg has no %s", name)
		}
	}
	c.Tools.Encoders = slices.DeleteFunc(slices.Clone(c.Tools.Encoders), func(name string) bool {
		codec, isSoftware := map[string]string{"libx265": "hevc", "libvpx-vp9": "vp9", "libsvtav1": "av1", "libaom-av1": "av1"}[name]
		if isSoftware {
			return !slices.ContainsFunc(encoders, func(own string) bool { return strings.HasPrefix(own, codec) })
		}
		return slices.Contains(HardwareNames, name) && !slices.Contains(encoders, name)
	})
	c.write("options", optionsOf(t, encoders))
	c.AddDevice()
	return c
}

func (c *Card) write(name, text string) {
	c.t.Helper()
	path := filepath.Join(c.dir, name)
	err := os.MkdirAll(filepath.Dir(path), 0o700)
	if err = cmp.Or(err, os.WriteFile(path+".new", []byte(text), 0o600), os.Rename(path+".new", path)); err != nil {
		c.t.Fatal(err)
	}
}

// AddDevice gives the machine one more card of this kind. It returns a pattern for the runs on it.
func (c *Card) AddDevice() string {
	c.t.Helper()
	n := c.devices
	c.devices++
	if c.nvidia {
		c.write("root/dev/nvidiactl", "")
		c.write(fmt.Sprint("root/dev/nvidia", n), "")
		return fmt.Sprintf("-gpu %d ", n)
	}
	name := fmt.Sprint("renderD", 128+n)
	c.write("root/dev/dri/"+name, "")
	c.write("root/sys/class/drm/"+name+"/device/vendor", "0x8086\n")
	c.write("root/sys/class/drm/"+name+"/device/device", "0x46d1\n")
	return name
}

// On makes the card misbehave in all runs.
func (c *Card) On(switches ...Switch) {
	for _, s := range switches {
		c.OnFor(s, ".")
	}
}

// OnFor makes it misbehave in the runs whose arguments match a POSIX regular expression.
func (c *Card) OnFor(s Switch, pattern string) { c.write(string(s), pattern+"\n") }

// Off ends that.
func (c *Card) Off(s Switch) { os.Remove(filepath.Join(c.dir, string(s))) }

// Hold keeps the runs with the switch [Waits] from going on, until release is called or the test ends.
func (c *Card) Hold() (release func()) {
	c.t.Helper()
	gate, err := os.Create(filepath.Join(c.dir, "gate"))
	if err == nil {
		err = files.Lock(gate)
	}
	if err != nil {
		c.t.Fatal(err)
	}
	release = sync.OnceFunc(func() { gate.Close() })
	c.t.Cleanup(release)
	return release
}

// Runs returns the arguments of the runs on the card that have all of these texts. Each ends with the names of the driver's variables.
func (c *Card) Runs(texts ...string) []string {
	log, _ := os.ReadFile(filepath.Join(c.dir, "runs")) // it is missing before the first
	return slices.DeleteFunc(slices.Collect(strings.Lines(string(log))), func(run string) bool {
		return slices.ContainsFunc(texts, func(text string) bool { return !strings.Contains(run, text) })
	})
}

// Accepts returns an error unless the card knows all of these arguments. It does not run them.
func (c *Card) Accepts(args ...string) error {
	cmd := exec.CommandContext(c.t.Context(), c.Tools.FFmpeg, args...)
	cmd.Env = append(cmd.Environ(), "ONLY_CHECK=1")
	if log, err := cmd.CombinedOutput(); err != nil {
		return fmt.Errorf("%w: %s", err, log)
	}
	return nil
}

// Forget empties [Card.Runs].
func (c *Card) Forget() { c.write("runs", "") }

// Proven returns a runner that takes all encoders and steps of the card for proven.
func (c *Card) Proven(cfg ffmpeg.Config) *ffmpeg.Runner {
	c.t.Helper()
	cfg.Tools = c.Tools
	r := New(c.t, cfg)
	var all []ffmpeg.Abilities
	for _, card := range r.FindCards(c.t.Context()) {
		a := ffmpeg.Abilities{Card: card, Decodes: ffmpeg.Decodings, Scales: true}
		if card.MayToneMap() {
			a.ToneMaps = ffmpeg.Alike
		}
		for _, h := range r.EncodersOf(card) {
			a.Encoders = append(a.Encoders, ffmpeg.Proven{HardwareEncoder: h}, ffmpeg.Proven{HardwareEncoder: h, TenBit: true})
		}
		if a.Encoders[0].Codec == "h264" {
			a.Playback = a.Encoders[0]
		}
		all = append(all, a)
	}
	r.Hardware().Approve(all)
	c.Forget()
	return r
}

// HardwareNames lists all hardware encoders.
var HardwareNames = []string{
	"h264_nvenc", "hevc_nvenc", "h264_qsv", "hevc_qsv", "vp9_qsv", "h264_vaapi", "hevc_vaapi",
	"vp9_vaapi", "h264_amf", "hevc_amf", "h264_videotoolbox", "hevc_videotoolbox",
	"av1_nvenc", "av1_qsv", "av1_vaapi", "av1_amf",
}

// Hardware returns a hardware encoder on its usual card, for tests of arguments. It needs no FFmpeg.
func Hardware(t testing.TB, name string) ffmpeg.HardwareEncoder {
	t.Helper()
	succeeds, err := exec.LookPath("true")
	if err != nil {
		t.Fatal(err)
	}
	c := &Card{t: t, dir: t.TempDir(), nvidia: strings.HasSuffix(name, "_nvenc")}
	c.AddDevice()
	if strings.HasSuffix(name, "_amf") {
		c.write("root/sys/class/drm/renderD128/device/vendor", "0x1002\n")
	}
	r := New(t, ffmpeg.Config{Tools: &ffmpeg.Tools{FFmpeg: succeeds, Encoders: []string{name}, Free: errScript, Root: filepath.Join(c.dir, "root")}})
	for _, card := range r.FindCards(t.Context()) {
		if found := r.EncodersOf(card); len(found) > 0 {
			return found[0]
		}
	}
	t.Fatalf("no card has %s", name)
	return ffmpeg.HardwareEncoder{}
}

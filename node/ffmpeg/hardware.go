package ffmpeg

import (
	"context"
	"log/slog"
	"path/filepath"
	"runtime"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"time"
)

// A HardwareEncoder is one of ffmpeg's hardware video encoders.
type HardwareEncoder struct {
	Name   string
	Codec  string // what ffprobe calls the result
	device string // render node, for VA-API
	vendor *vendor
}

// Linux has a render node for each graphics card.
const (
	renderNodes     = "/dev/dri/renderD*"
	firstRenderNode = "/dev/dri/renderD128"
)

// DeviceArgs returns the global options that select the device.
func (h HardwareEncoder) DeviceArgs() []string {
	if h.device == "" {
		return nil
	}
	return []string{"-vaapi_device", h.device}
}

// hardwareEncoders lists the supported hardware encoders in order of preference.
var hardwareEncoders = slices.Concat(
	nvenc.encoders("nvenc", "h264 hevc av1"), qsv.encoders("qsv", "h264 hevc vp9 av1"), vaapi.encoders("vaapi", "h264 hevc vp9 av1"),
	amf.encoders("amf", "h264 hevc av1"), videoToolbox.encoders("videotoolbox", "h264 hevc"),
)

func (v *vendor) encoders(suffix, codecs string) (all []HardwareEncoder) {
	for codec := range strings.FieldsSeq(codecs) {
		h := HardwareEncoder{Name: codec + "_" + suffix, Codec: codec, vendor: v}
		if v.pixFmt == "" {
			h.device = firstRenderNode
		}
		all = append(all, h)
	}
	return all
}

// hardwareNamed finds an encoder by its name.
func hardwareNamed(name string) (HardwareEncoder, bool) {
	i := slices.IndexFunc(hardwareEncoders, func(h HardwareEncoder) bool { return h.Name == name })
	if i < 0 {
		return HardwareEncoder{}, false
	}
	return hardwareEncoders[i], true
}

// Profile returns the encoder's name for an H.264 profile. Some know only constrained baseline,
// which is what hardware produces anyway.
func (h HardwareEncoder) Profile(name string) string {
	if name == "baseline" && (strings.HasSuffix(h.Name, "_vaapi") || strings.HasSuffix(h.Name, "_amf")) {
		return "constrained_baseline"
	}
	return name
}

const (
	// hardwareTry is the time limit for a test encode of a few small frames.
	hardwareTry = 10 * time.Second

	// hardwareMemory is the address space limit for hardware encoding. Drivers map the card's
	// memory and more.
	hardwareMemory = 64 << 30
)

// gpuDevices lists the device files of GPUs on Linux. The last is that of WSL.
var gpuDevices = []string{"/dev/dri/*", "/dev/nvidia*", "/dev/dxg"}

// MayHaveHardware reports whether [Hardware.Probe] is worth calling. Each test of an absent
// encoder costs a start of ffmpeg, and distribution builds list eight.
func MayHaveHardware() bool {
	return runtime.GOOS != "linux" || slices.ContainsFunc(gpuDevices, func(pattern string) bool {
		found, _ := filepath.Glob(pattern)
		return len(found) > 0
	})
}

// Hardware knows which hardware encoders work on this node. It is safe for concurrent use.
type Hardware struct {
	tools Tools
	log   *slog.Logger
	found atomic.Pointer[[]HardwareEncoder] // nil until [Hardware.Probe] has returned
}

// Hardware returns the hardware encoders of this node.
func (r *Runner) Hardware() *Hardware { return &r.hardware }

// Probe finds the hardware encoders that work on this node by encoding a few frames with
// each one that ffmpeg lists. It remembers them for [Runner.Encoders] and [Hardware.For], which
// know none until then. It may block for seconds, so call it concurrently with the node's startup.
func (hw *Hardware) Probe(ctx context.Context) []string {
	cards, _ := filepath.Glob(renderNodes)
	return hw.probeCards(ctx, cards)
}

// probeCards is [Hardware.Probe] with the given render nodes. Each VA-API encoder gets the
// first on which it works.
func (hw *Hardware) probeCards(ctx context.Context, cards []string) (names []string) {
	found := make([]HardwareEncoder, len(hardwareEncoders))
	var tries sync.WaitGroup
	for i, h := range hardwareEncoders {
		if !hw.tools.Has(h.Name) {
			continue
		}
		devices := []string{h.device}
		if h.device != "" && len(cards) > 0 {
			devices = cards
		}
		tries.Go(func() {
			for _, h.device = range devices {
				if hw.works(ctx, h) {
					found[i] = h
					return
				}
			}
		})
	}
	tries.Wait()
	found = slices.DeleteFunc(found, func(h HardwareEncoder) bool { return h.Name == "" })
	hw.found.Store(&found)
	for _, h := range found {
		names = append(names, h.Name)
	}
	return names
}

func (hw *Hardware) works(ctx context.Context, h HardwareEncoder) bool {
	trial := hw.tools.ffmpeg(tryArgs(h), nil, ProcessLimits{wall: hardwareTry, CPU: hardwareTry, memory: hardwareMemory, urgency: Watched})
	trial.usesGPU = true
	res, err := runChild(ctx, trial)
	hw.log.Debug("tested a hardware encoder", "encoder", h.Name, "device", h.device, "works", err == nil && res.ok, "err", err, "stderr", LogText(res.stderr))
	return err == nil && res.ok
}

// tryArgs returns the arguments for a test encode, which uses no files.
func tryArgs(h HardwareEncoder) []string {
	args := append(lavfiArgs(), h.DeviceArgs()...)
	args = append(args, "-f", "lavfi", "-i", "testsrc2=size=256x256:rate=10:duration=0.5", "-map", "0:v")
	args = append(args, h.Args("null", HardwareSettings{CRF: 23, Speed: MediumSpeed})...)
	return append(args, "-f", "null", "-")
}

// working returns the hardware encoders that were found to work.
func (hw *Hardware) working() []HardwareEncoder {
	if found := hw.found.Load(); found != nil {
		return *found
	}
	return nil
}

// For returns the best working hardware encoder for a codec, or the zero value.
func (hw *Hardware) For(codec string) HardwareEncoder {
	for _, h := range hw.working() {
		if h.Codec == codec {
			return h
		}
	}
	return HardwareEncoder{}
}

package ffmpeg

import (
	"context"
	"math"
	"path/filepath"
	"runtime"
	"slices"
	"strconv"
	"strings"
	"sync"
	"time"
)

// A HardwareEncoder is one of ffmpeg's hardware video encoders.
type HardwareEncoder struct {
	Name    string
	Codec   string                    // what ffprobe calls the result
	device  string                    // render node, for VA-API
	cuda    bool                      // it uses NVIDIA's driver
	filters string                    // appended to the video filters to upload the frames
	pixFmt  string                    // pixel format, if ffmpeg uploads the frames itself
	quality func(crf string) []string // translates a software crf
	rate    []string                  // options to add to -b:v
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

// globalQuality names its stream, or it would also apply to the audio, and libopus would fail.
const globalQuality = "-global_quality:v:0"

// quantizer converts a crf to VA-API's scale, which ends at 255 for VP9. Zero would mean the default.
func quantizer(codec, crf string) string {
	n, _ := strconv.Atoi(crf)
	if codec == "vp9" {
		n *= 4
	}
	return strconv.Itoa(max(1, n))
}

func nvenc(name, codec string) HardwareEncoder {
	return HardwareEncoder{Name: name, Codec: codec, pixFmt: "yuv420p", cuda: true,
		quality: func(crf string) []string { return []string{"-rc", "vbr", "-cq", crf, "-b:v", "0"} },
		rate:    []string{"-rc", "vbr"}}
}

func qsv(name, codec string) HardwareEncoder {
	return HardwareEncoder{Name: name, Codec: codec, pixFmt: "nv12",
		quality: func(crf string) []string { return []string{globalQuality, crf} }}
}

func vaapi(name, codec string) HardwareEncoder {
	return HardwareEncoder{Name: name, Codec: codec, device: firstRenderNode, filters: "format=nv12,hwupload",
		quality: func(crf string) []string { return []string{"-rc_mode", "CQP", globalQuality, quantizer(codec, crf)} },
		rate:    []string{"-rc_mode", "VBR"}}
}

func amf(name, codec string) HardwareEncoder {
	return HardwareEncoder{Name: name, Codec: codec, pixFmt: "yuv420p",
		quality: func(crf string) []string { return []string{"-rc", "cqp", "-qp_i", crf, "-qp_p", crf} },
		rate:    []string{"-rc", "vbr_peak"}}
}

func videoToolbox(name, codec string) HardwareEncoder {
	return HardwareEncoder{Name: name, Codec: codec, pixFmt: "yuv420p",
		quality: func(crf string) []string { return []string{"-q:v:0", toolboxQuality(crf)} }}
}

// toolboxQuality converts a crf (0 to 51, lower is better) to Apple's scale (up to 100, higher is
// better).
func toolboxQuality(crf string) string {
	n, _ := strconv.Atoi(crf)
	return strconv.Itoa(max(1, 100-int(math.Round(float64(n)*100/51))))
}

// hardwareEncoders lists the supported hardware encoders in order of preference.
var hardwareEncoders = []HardwareEncoder{
	nvenc("h264_nvenc", "h264"), nvenc("hevc_nvenc", "hevc"),
	qsv("h264_qsv", "h264"), qsv("hevc_qsv", "hevc"), qsv("vp9_qsv", "vp9"),
	vaapi("h264_vaapi", "h264"), vaapi("hevc_vaapi", "hevc"), vaapi("vp9_vaapi", "vp9"),
	amf("h264_amf", "h264"), amf("hevc_amf", "hevc"),
	videoToolbox("h264_videotoolbox", "h264"), videoToolbox("hevc_videotoolbox", "hevc"),
}

// hardwareNamed finds an encoder by its name.
func hardwareNamed(name string) (HardwareEncoder, bool) {
	i := slices.IndexFunc(hardwareEncoders, func(h HardwareEncoder) bool { return h.Name == name })
	if i < 0 {
		return HardwareEncoder{}, false
	}
	return hardwareEncoders[i], true
}

// Args returns the arguments that filter and encode the video. If bitrate is empty, crf applies.
func (h HardwareEncoder) Args(filter string, crf int, bitrate string) []string {
	if h.filters != "" {
		filter += "," + h.filters
	}
	args := []string{"-filter:v:0", filter}
	if h.pixFmt != "" {
		args = append(args, "-pix_fmt:v:0", h.pixFmt)
	}
	args = append(args, "-c:v:0", h.Name)
	if bitrate != "" {
		return append(append(args, h.rate...), "-b:v", bitrate)
	}
	return append(args, h.quality(strconv.Itoa(crf))...)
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

// MayHaveHardware reports whether [Runner.ProbeHardware] is worth calling. Each test of an absent
// encoder costs a start of ffmpeg, and distribution builds list eight.
func MayHaveHardware() bool {
	return runtime.GOOS != "linux" || slices.ContainsFunc(gpuDevices, func(pattern string) bool {
		found, _ := filepath.Glob(pattern)
		return len(found) > 0
	})
}

// ProbeHardware finds the hardware encoders that work on this node by encoding a few frames with
// each one that ffmpeg lists. It remembers them for [Runner.Encoders] and [Runner.HardwareFor], which
// know none until then. It may block for seconds, so call it concurrently with the node's startup.
func (r *Runner) ProbeHardware(ctx context.Context) []string {
	cards, _ := filepath.Glob(renderNodes)
	return r.probeCards(ctx, cards)
}

// probeCards is [Runner.ProbeHardware] with the given render nodes. Each VA-API encoder gets the
// first on which it works.
func (r *Runner) probeCards(ctx context.Context, cards []string) (names []string) {
	found := make([]HardwareEncoder, len(hardwareEncoders))
	var tries sync.WaitGroup
	for i, h := range hardwareEncoders {
		if !r.tools.Has(h.Name) {
			continue
		}
		devices := []string{h.device}
		if h.device != "" && len(cards) > 0 {
			devices = cards
		}
		tries.Go(func() {
			for _, h.device = range devices {
				if r.tryHardware(ctx, h) {
					found[i] = h
					return
				}
			}
		})
	}
	tries.Wait()
	found = slices.DeleteFunc(found, func(h HardwareEncoder) bool { return h.Name == "" })
	r.hardware.Store(&found)
	for _, h := range found {
		names = append(names, h.Name)
	}
	return names
}

func (r *Runner) tryHardware(ctx context.Context, h HardwareEncoder) bool {
	res, err := runChild(ctx, child{
		path:    r.tools.FFmpeg,
		launch:  r.tools.launch(),
		args:    tryArgs(h),
		usesGPU: true,
		limits:  ProcessLimits{wall: hardwareTry, CPU: hardwareTry, memory: hardwareMemory, urgency: Watched},
	})
	r.log.Debug("tested a hardware encoder", "encoder", h.Name, "device", h.device, "works", err == nil && res.ok, "err", err, "stderr", LogText(res.stderr))
	return err == nil && res.ok
}

// tryArgs returns the arguments for a test encode, which uses no files.
func tryArgs(h HardwareEncoder) []string {
	args := append(lavfiArgs(), h.DeviceArgs()...)
	args = append(args, "-f", "lavfi", "-i", "testsrc2=size=256x256:rate=10:duration=0.5", "-map", "0:v")
	args = append(args, h.Args("null", 23, "")...)
	return append(args, "-f", "null", "-")
}

// working returns the hardware encoders that were found to work.
func (r *Runner) working() []HardwareEncoder {
	if found := r.hardware.Load(); found != nil {
		return *found
	}
	return nil
}

// HardwareFor returns the best working hardware encoder for a codec, or the zero value.
func (r *Runner) HardwareFor(codec string) HardwareEncoder {
	for _, h := range r.working() {
		if h.Codec == codec {
			return h
		}
	}
	return HardwareEncoder{}
}

package ffmpeg

import (
	"cmp"
	"context"
	"math"
	"path/filepath"
	"runtime"
	"slices"
	"strconv"
	"strings"
	"sync"
	"time"

	"malla/node/media"
)

// A hardwareEncoder is one of ffmpeg's hardware video encoders.
type hardwareEncoder struct {
	name    string
	codec   string                    // what ffprobe calls the result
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

// deviceArgs returns the global options that select the device.
func (h hardwareEncoder) deviceArgs() []string {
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
	if codec == vp9.codec {
		n *= 4
	}
	return strconv.Itoa(max(1, n))
}

func nvenc(name, codec string) hardwareEncoder {
	return hardwareEncoder{name: name, codec: codec, pixFmt: "yuv420p", cuda: true,
		quality: func(crf string) []string { return []string{"-rc", "vbr", "-cq", crf, "-b:v", "0"} },
		rate:    []string{"-rc", "vbr"}}
}

func qsv(name, codec string) hardwareEncoder {
	return hardwareEncoder{name: name, codec: codec, pixFmt: "nv12",
		quality: func(crf string) []string { return []string{globalQuality, crf} }}
}

func vaapi(name, codec string) hardwareEncoder {
	return hardwareEncoder{name: name, codec: codec, device: firstRenderNode, filters: "format=nv12,hwupload",
		quality: func(crf string) []string { return []string{"-rc_mode", "CQP", globalQuality, quantizer(codec, crf)} },
		rate:    []string{"-rc_mode", "VBR"}}
}

func amf(name, codec string) hardwareEncoder {
	return hardwareEncoder{name: name, codec: codec, pixFmt: "yuv420p",
		quality: func(crf string) []string { return []string{"-rc", "cqp", "-qp_i", crf, "-qp_p", crf} },
		rate:    []string{"-rc", "vbr_peak"}}
}

func videoToolbox(name, codec string) hardwareEncoder {
	return hardwareEncoder{name: name, codec: codec, pixFmt: "yuv420p",
		quality: func(crf string) []string { return []string{"-q:v:0", toolboxQuality(crf)} }}
}

// toolboxQuality converts a crf (0 to 51, lower is better) to Apple's scale (up to 100, higher is
// better).
func toolboxQuality(crf string) string {
	n, _ := strconv.Atoi(crf)
	return strconv.Itoa(max(1, 100-int(math.Round(float64(n)*100/51))))
}

// hardwareEncoders lists the supported hardware encoders in order of preference.
var hardwareEncoders = []hardwareEncoder{
	nvenc("h264_nvenc", "h264"), nvenc("hevc_nvenc", "hevc"),
	qsv("h264_qsv", "h264"), qsv("hevc_qsv", "hevc"), qsv("vp9_qsv", "vp9"),
	vaapi("h264_vaapi", "h264"), vaapi("hevc_vaapi", "hevc"), vaapi("vp9_vaapi", "vp9"),
	amf("h264_amf", "h264"), amf("hevc_amf", "hevc"),
	videoToolbox("h264_videotoolbox", "h264"), videoToolbox("hevc_videotoolbox", "hevc"),
}

// hardwareNamed finds an encoder by its name.
func hardwareNamed(name string) (hardwareEncoder, bool) {
	i := slices.IndexFunc(hardwareEncoders, func(h hardwareEncoder) bool { return h.name == name })
	if i < 0 {
		return hardwareEncoder{}, false
	}
	return hardwareEncoders[i], true
}

// args returns the arguments that filter and encode the video. If bitrate is 0, crf applies.
func (h hardwareEncoder) args(filter string, crf, bitrate int) []string {
	if h.filters != "" {
		filter += "," + h.filters
	}
	args := []string{"-filter:v:0", filter}
	if h.pixFmt != "" {
		args = append(args, "-pix_fmt:v:0", h.pixFmt)
	}
	args = append(args, "-c:v:0", h.name)
	if bitrate > 0 {
		return append(append(args, h.rate...), "-b:v", Bitrate(bitrate).String())
	}
	return append(args, h.quality(strconv.Itoa(crf))...)
}

// hardwareEncoder returns the hardware encoder for the conversion, if any.
func (p Params) hardwareEncoder(s Conversion) (hardwareEncoder, error) {
	if s.encoder != hardware || p.skipVideo {
		return hardwareEncoder{}, nil
	}
	h, ok := hardwareNamed(p.Hardware)
	if !ok || h.codec != s.video.codec {
		return hardwareEncoder{}, &Error{Kind: NoEncoder, Msg: "This node has no hardware encoder for " + s.video.codec + "."}
	}
	h.device = cmp.Or(p.device, h.device)
	return h, nil
}

// hardwareArgs returns the arguments that select the video stream and encode it in hardware.
func hardwareArgs(info media.Info, s Conversion) []string {
	film, _ := info.Video()
	args := append([]string{"-map", streamSpec(film)}, s.hwEncoder.args(s.cut(info, "trim")+videoFilter(film, s), s.crf, s.videoBitrate)...)
	args = append(args, rangeArgs...)
	if s.profile != "" {
		args = append(args, "-profile:v:0", s.hwEncoder.profile(s.profile))
	}
	if s.video.codec == x265.codec && s.format.container == media.MOV {
		args = append(args, "-tag:v:0", "hvc1")
	}
	if s.format.container == media.AVI {
		args = append(args, "-bf", "0")
	}
	return args
}

// profile returns the encoder's name for an H.264 profile. Some know only constrained baseline,
// which is what hardware produces anyway.
func (h hardwareEncoder) profile(name string) string {
	if name == "baseline" && (strings.HasSuffix(h.name, "_vaapi") || strings.HasSuffix(h.name, "_amf")) {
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
// each one that ffmpeg lists. It remembers them for [Runner.Encoders] and [Runner.Convert], which
// know none until then. It may block for seconds, so call it concurrently with the node's startup.
func (r *Runner) ProbeHardware(ctx context.Context) []string {
	cards, _ := filepath.Glob(renderNodes)
	return r.probeCards(ctx, cards)
}

// probeCards is [Runner.ProbeHardware] with the given render nodes. Each VA-API encoder gets the
// first on which it works.
func (r *Runner) probeCards(ctx context.Context, cards []string) (names []string) {
	found := make([]hardwareEncoder, len(hardwareEncoders))
	var tries sync.WaitGroup
	for i, h := range hardwareEncoders {
		if !r.tools.Has(h.name) {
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
	found = slices.DeleteFunc(found, func(h hardwareEncoder) bool { return h.name == "" })
	r.hardware.Store(&found)
	for _, h := range found {
		names = append(names, h.name)
	}
	return names
}

func (r *Runner) tryHardware(ctx context.Context, h hardwareEncoder) bool {
	res, err := runChild(ctx, child{
		path:    r.tools.FFmpeg,
		launch:  r.tools.launch(),
		args:    tryArgs(h),
		usesGPU: true,
		limits:  childLimits{wall: hardwareTry, cpu: hardwareTry, memory: hardwareMemory, urgency: Watched},
	})
	r.log.Debug("tested a hardware encoder", "encoder", h.name, "device", h.device, "works", err == nil && res.ok, "err", err, "stderr", logText(res.stderr))
	return err == nil && res.ok
}

// tryArgs returns the arguments for a test encode, which uses no files.
func tryArgs(h hardwareEncoder) []string {
	args := append(lavfiArgs(), h.deviceArgs()...)
	args = append(args, "-f", "lavfi", "-i", "testsrc2=size=256x256:rate=10:duration=0.5", "-map", "0:v")
	args = append(args, h.args("null", 23, 0)...)
	return append(args, "-f", "null", "-")
}

// working returns the hardware encoders that were found to work.
func (r *Runner) working() []hardwareEncoder {
	if found := r.hardware.Load(); found != nil {
		return *found
	}
	return nil
}

// hardwareFor returns the best working hardware encoder for a codec, or "", and its device.
func (r *Runner) hardwareFor(codec string) (name, device string) {
	for _, h := range r.working() {
		if h.codec == codec {
			return h.name, h.device
		}
	}
	return "", ""
}

package ffmpeg

import (
	"cmp"
	"context"
	"os"
	"path/filepath"
	"regexp"
	"runtime"
	"slices"
	"strconv"
	"strings"
	"time"
)

// A Card is a graphics card, or the video engine of a processor. Nothing in it identifies a person or a machine.
type Card struct {
	Name   string // unique on its machine, such as renderD128 or cuda:0
	Maker  Maker  // empty: unknown
	Model  string // its name or its PCI id; may be empty
	Driver string // of the kernel, perhaps with its version; may be empty
	Device string // path of its device file; empty if it has none of its own

	number   int // among the cards of its platform
	platform *platform
}

// A Maker is the company that makes a card.
type Maker string

// The makers whose cards can encode.
const (
	Intel  Maker = "Intel"
	AMD    Maker = "AMD"
	NVIDIA Maker = "NVIDIA"
	Apple  Maker = "Apple"
)

// pciMakers maps PCI vendor ids to makers.
var pciMakers = map[string]Maker{"8086": Intel, "1002": AMD, "10de": NVIDIA}

// mostCards limits how many numbered cards of a platform are looked for.
const mostCards = 8

// MayHaveCards reports whether [Runner.FindCards] may find a card that this process can use. It starts no program.
func (r *Runner) MayHaveCards() bool {
	return r.tools.system() != "linux" || r.tools.hasNVIDIAFiles() || r.tools.exists("/dev/dri/renderD*")
}

// FindCards lists the cards for which FFmpeg has encoders, the best first. They may not work.
func (r *Runner) FindCards(ctx context.Context) []Card {
	t := r.tools
	var others []Card
	switch t.system() {
	case "linux":
		others = t.renderNodes()
	case "windows":
		others = t.adapters(ctx)
	}

	var all []Card
	isSure := t.hasNVIDIAFiles() || slices.ContainsFunc(others, func(c Card) bool { return c.Maker == NVIDIA })
	if isSure || slices.ContainsFunc(others, func(c Card) bool { return c.Maker == "" && c.Driver == "" }) {
		all = t.cudaCards(ctx, isSure)
	}
	all = append(all, slices.DeleteFunc(others, func(c Card) bool { return c.Maker == NVIDIA })...)
	all = append(all, Card{Name: "videotoolbox", Maker: Apple, platform: appleVideo})
	return slices.DeleteFunc(all, func(c Card) bool { return c.platform == appleVideo && len(r.EncodersOf(c)) == 0 })
}

// EncodersOf returns the encoders of this FFmpeg that may work on a card, the best first.
func (r *Runner) EncodersOf(c Card) (all []HardwareEncoder) {
	for _, h := range hardwareEncoders {
		suits := h.vendor.maker == "" || c.Maker == "" || c.Maker == h.vendor.maker
		if suits && slices.Contains(c.platform.vendors, h.vendor) && r.tools.Has(h.Name) {
			h.Card = c
			all = append(all, h)
		}
	}
	return all
}

// system returns the operating system whose cards are looked for.
func (t Tools) system() string {
	if t.Root != "" {
		return "linux"
	}
	return runtime.GOOS
}

func (t Tools) glob(pattern string) []string {
	found, _ := filepath.Glob(t.Root + pattern) // only a bad pattern is an error
	return found
}

func (t Tools) exists(pattern string) bool { return len(t.glob(pattern)) > 0 }

func (t Tools) readLine(path string) string {
	text, _ := os.ReadFile(t.Root + path) // the card then has no such detail
	line, _, _ := strings.Cut(string(text), "\n")
	return strings.TrimSpace(line)
}

// hasNVIDIAFiles reports whether NVIDIA's driver is loaded, or whether this is WSL, which does not tell. After a reboot,
// its device files may not exist yet.
func (t Tools) hasNVIDIAFiles() bool {
	return slices.ContainsFunc([]string{"/dev/nvidiactl", "/proc/driver/nvidia", "/dev/dxg"}, t.exists)
}

// renderNodes lists the cards of Linux. A container also sees those whose device file it lacks.
func (t Tools) renderNodes() (all []Card) {
	var names []string
	for _, path := range slices.Concat(t.glob("/dev/dri/renderD*"), t.glob("/sys/class/drm/renderD*")) {
		names = append(names, filepath.Base(path))
	}
	slices.Sort(names)
	for _, name := range slices.Compact(names) {
		c, details := Card{Name: name, Device: t.Root + "/dev/dri/" + name, platform: drm}, "/sys/class/drm/"+name+"/device/"
		maker, model := strings.TrimPrefix(t.readLine(details+"vendor"), "0x"), strings.TrimPrefix(t.readLine(details+"device"), "0x")
		if maker != "" {
			c.Maker, c.Model = pciMakers[maker], maker+":"+model
		}
		if driver, err := os.Readlink(t.Root + details + "driver"); err == nil {
			c.Driver = filepath.Base(driver)
		}
		all = append(all, c)
	}
	return all
}

var (
	adapterLine   = regexp.MustCompile(`Using device ([0-9a-f]{4}):[0-9a-f]{4} \((.{1,80})\)`)
	nvidiaLine    = regexp.MustCompile(`GPU #(\d+) - < (.{1,80}) >`)
	nvidiaVersion = regexp.MustCompile(`\b\d{3,}\.\d+(\.\d+)?\b`)
)

// adapters lists the cards of Windows.
func (t Tools) adapters(ctx context.Context) (all []Card) {
	for n := range mostCards {
		log, opened := t.tryDevice(ctx, "-init_hw_device", "d3d11va:"+strconv.Itoa(n))
		found := adapterLine.FindStringSubmatch(log)
		if !opened || found == nil { // FFmpeg takes the default for a number that is too high
			break
		}
		if maker, encodes := pciMakers[found[1]]; encodes {
			all = append(all, Card{Name: "d3d11:" + strconv.Itoa(n), Maker: maker, Model: found[2], number: n, platform: direct3D})
		}
	}
	return all
}

// cudaCards lists NVIDIA's cards as its driver numbers them for this process. If the driver does not answer, it returns one, whose
// test will say why, unless nothing shows that there is a card or a driver.
func (t Tools) cudaCards(ctx context.Context, isSure bool) (all []Card) {
	card := Card{Name: "cuda:0", Maker: NVIDIA, Driver: nvidiaVersion.FindString(t.readLine("/proc/driver/nvidia/version")), platform: cuda}
	log := ""
	if i := slices.IndexFunc(nvenc.encoders(), func(h HardwareEncoder) bool { return t.Has(h.Name) }); i >= 0 {
		log, _ = t.tryDevice(ctx, "-c:v", nvenc.encoders()[i].Name, "-gpu", "list")
		isSure = isSure || !strings.Contains(log, "Cannot load libcuda")
	}
	for _, found := range nvidiaLine.FindAllStringSubmatch(log, mostCards) {
		card.Name, card.Model = "cuda:"+found[1], found[2]
		card.number, _ = strconv.Atoi(found[1]) // the pattern has checked it
		all = append(all, card)
	}
	if all == nil && isSure {
		return []Card{card}
	}
	return all
}

// tryDevice runs an ffmpeg that reads no file, and returns what it has logged. It has no sandbox, because NVIDIA's driver makes
// its device files when it first starts, with a program that needs privileges.
func (t Tools) tryDevice(ctx context.Context, args ...string) (log string, ok bool) {
	const patience = 30 * time.Second
	c := t.ffmpeg(slices.Concat([]string{"-nostdin", "-hide_banner", "-v", "info"}, LavfiGuardArgs,
		[]string{"-f", "lavfi", "-i", "color=size=640x360:duration=0.04"}, args, []string{"-f", "null", "-"}),
		nil, ProcessLimits{wall: patience, urgency: Watched})
	c.usesGPU, c.unsandboxed = true, true
	res, err := runChild(ctx, c)
	return res.stderr, err == nil && res.ok
}

// String returns the name of the card for users.
func (c Card) String() string {
	about := strings.TrimSpace(string(c.Maker) + " " + strings.TrimPrefix(c.Model, string(c.Maker)+" "))
	return cmp.Or(about, "Graphics card") + " (" + c.Name + ")"
}

package api

import (
	"cmp"
	"context"
	"fmt"
	"net/http"
	"net/url"
	"strings"
)

// CardList is the answer to GET /nodes/:id/cards.
type CardList struct {
	Cards []Card `json:"cards"`
}

// Cards returns the graphics cards of a node, which is given by its name or ID.
func (c *Client) Cards(ctx context.Context, node string) ([]Card, error) {
	var list CardList
	err := c.call(ctx, http.MethodGet, "/nodes/"+url.PathEscape(node)+"/cards", nil, &list)
	return list.Cards, err
}

// CardTip is for users whose graphics card works.
const CardTip = "A graphics card works. To use it, add --encoder auto: that is usually much faster, but makes larger files."

// A Card is a graphics card, with the results of its tests.
type Card struct {
	Name    string     `json:"name"`             // its maker, its model and its device
	Driver  string     `json:"driver,omitempty"` // of the kernel
	Testing bool       `json:"testing,omitempty"`
	Tests   []CardTest `json:"tests"`
}

// A CardTest is the result of one test.
type CardTest struct {
	Step     CardStep `json:"step"`
	Encoder  string   `json:"encoder,omitempty"` // FFmpeg's name
	Codec    string   `json:"codec,omitempty"`
	BitDepth int      `json:"bit_depth,omitempty"`
	Passed   bool     `json:"passed"`
	FPS      float64  `json:"fps,omitempty"`       // frames of 1080p that it encodes in a second
	Reason   string   `json:"reason,omitempty"`    // for its failure or its limits, mostly in FFmpeg's words
	CureCode CureCode `json:"cure_code,omitempty"` // for programs
	Cure     string   `json:"cure,omitempty"`
}

// A CardStep is what a [CardTest] tries.
type CardStep string

// Values of CardTest.Step.
const (
	TestEncode   CardStep = "encode"
	TestDecode   CardStep = "decode"
	TestScale    CardStep = "scale"
	TestToneMap  CardStep = "tone_map"
	TestPlayback CardStep = "playback"
)

// CardSteps lists them.
var CardSteps = []CardStep{TestEncode, TestDecode, TestScale, TestToneMap, TestPlayback}

// Label names the test for users.
func (t CardTest) Label() string {
	name := cmp.Or(map[CardStep]string{TestEncode: t.Encoder, TestDecode: "decode " + t.Codec, TestToneMap: "tone mapping"}[t.Step], string(t.Step))
	if t.BitDepth > 8 {
		return fmt.Sprintf("%s, %d bits", name, t.BitDepth)
	}
	return name
}

// FirstReason returns the first line of the reason, which is usually the cause of the others.
func (t CardTest) FirstReason() string {
	first, _, _ := strings.Cut(t.Reason, "\n")
	return first
}

// A CureCode names what helps after a failed [CardTest].
type CureCode string

// Values of CardTest.CureCode.
const (
	CureDevice        CureCode = "device"
	CureGroup         CureCode = "group"
	CureIntelDriver   CureCode = "intel_driver"
	CureAMDDriver     CureCode = "amd_driver"
	CureDriver        CureCode = "driver"
	CureQuickSync     CureCode = "quick_sync"
	CureNVIDIADriver  CureCode = "nvidia_driver"
	CureNVIDIAEncoder CureCode = "nvidia_encoder"
	CureNVIDIAStart   CureCode = "nvidia_start"
	CureNVIDIARoot    CureCode = "nvidia_root"
	CureBusy          CureCode = "busy"
	CureFFmpeg        CureCode = "ffmpeg"
	CureUpdate        CureCode = "update"
	CurePadding       CureCode = "padding"
	CureUnsupported   CureCode = "unsupported"
	CureSandbox       CureCode = "sandbox"
	CureReport        CureCode = "report"
)

// Cures has the text of each code.
var Cures = map[CureCode]string{
	CureDevice:        "Give malla the device file. In Docker, add --device /dev/dri.",
	CureGroup:         "Add the user that runs malla to the group of the device file, and log in again. In Docker, add --group-add with its number.",
	CureIntelDriver:   "Install Intel's full driver: intel-media-va-driver-non-free on Debian and Ubuntu, or i965-va-driver-shaders before 2015.",
	CureAMDDriver:     "Install Mesa's driver: mesa-va-drivers on Debian and Ubuntu, or mesa-va-drivers-freeworld on Fedora.",
	CureDriver:        "Install the card's driver for video.",
	CureQuickSync:     "Quick Sync needs libmfx-gen1.2, or libmfx1 before 2021. If VA-API works, you do not need it.",
	CureNVIDIADriver:  "Install NVIDIA's driver. In Docker, install NVIDIA's container toolkit, and add --gpus all.",
	CureNVIDIAEncoder: "Install libnvidia-encode1, or libnvidia-encode with the number of your driver on Ubuntu.",
	CureNVIDIAStart:   "Run nvidia-modprobe -u -c 0 as root. If you have just upgraded the driver, reboot.",
	CureNVIDIARoot:    "Do not run malla as root. NVIDIA's driver writes to /proc, and the sandbox forbids that for root.",
	CureBusy:          "The card has no free session or memory. Close other programs that use it, or lower --card-slots.",
	CureFFmpeg:        "This FFmpeg lacks a part for that. Install a newer one.",
	CureUpdate:        "Update the card's driver.",
	CurePadding:       "Videos of such sizes are encoded in software. A newer driver may help.",
	CureUnsupported:   "The card or its driver cannot do this. The processor does it instead.",
	CureSandbox:       "It works without malla's sandbox. Please report that, with the output of malla doctor --json.",
	CureReport:        "Update the card's driver and FFmpeg. If that does not help, report it with the output of malla doctor --json.",
}

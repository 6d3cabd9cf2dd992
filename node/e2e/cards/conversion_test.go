package cards_test

import (
	"bytes"
	"encoding/json"
	"fmt"
	"net/http"
	"slices"
	"strings"
	"testing"

	"malla/httpapi/api"
	"malla/node"
	"malla/node/e2e"
	"malla/node/ffmpeg/ffmpegtest"
	"malla/node/nodetest"
	"malla/node/nodetest/suite"
)

func TestCardsThatAgreeShareAFilmAndSurviveADeadNode(t *testing.T) {
	suite.Long(t)
	cards := []*ffmpegtest.Card{ffmpegtest.NewCard(t, "h264_nvenc"), ffmpegtest.NewCard(t, "h264_nvenc"), ffmpegtest.NewCard(t, "h264_nvenc")}
	cards[0].On(ffmpegtest.OtherHeader)
	m := nodetest.New(t, 3, withCards(cards...))
	ana, victim := m.Node(0).User("ana"), m.Node(2).Name()
	for i, card := range cards {
		awaitTests(t, ana, m.Node(i))
		card.Forget()
	}

	cards[2].OnFor(ffmpegtest.Hangs, realWork)
	f := uploadLarge(t, ana)
	id := f.convert(t, ana, "hardware")
	awaitRun(t, cards[2])
	m.Node(2).Kill()
	job, repeated := f.await(t, ana, id, "h264_nvenc"), 0
	for _, task := range job.Tasks {
		for _, a := range task.Attempts {
			if repeated++; a.Node != victim {
				t.Errorf("task %d was repeated after %+v, want only those of the dead node", task.Seq, a)
			}
		}
	}
	if job.Segments < 3 || repeated == 0 || job.EncoderReason != "" || len(cards[0].Runs(realWork)) > 0 {
		t.Errorf("got %+v, and %q on the odd card, want segments on the other two", job, cards[0].Runs(realWork))
	}
}

func TestCardThatBreaksInAFilmLeavesItToSoftware(t *testing.T) {
	suite.Long(t)
	card := ffmpegtest.NewCard(t, "h264_vaapi")
	m := nodetest.New(t, 1, withCards(card), func(_ int, cfg *node.Config) { cfg.Slots, cfg.CardSlots = 3, 3 })
	ana := m.Node(0).User("ana")
	f := uploadLarge(t, ana)
	card.OnFor(ffmpegtest.WrongPictures, " -ss [1-9].*scratch/tasks") // all segments but the first

	job := f.await(t, ana, f.convert(t, ana, "hardware"), "software")
	if !strings.Contains(fmt.Sprint(job.Notes), "encoded in software") || !strings.Contains(job.EncoderReason, "h264_vaapi") {
		t.Errorf("got %+v, want it to say that the card has failed", job)
	}
	if log, err := ana.Look(t.Context(), "/jobs/"+job.ID+"/log"); err != nil || !bytes.Contains(log, []byte("pictures that do not match")) {
		t.Errorf("got %s, %v, want the reason in the log", log, err)
	}
	if self := m.Node(0).Self(); self.Paused || self.Faulty {
		t.Errorf("got %+v, want a node that still converts", self)
	}
}

func TestCardThatFailsItsTestSaysWhy(t *testing.T) {
	card := ffmpegtest.NewCard(t, "h264_vaapi")
	card.On(ffmpegtest.NoDriver)
	m := nodetest.New(t, 1, withCards(card))
	admin := m.Node(0).Admin()
	f := upload(t, admin, "film.mp4", 1)

	_, err := admin.Convert(t.Context(), api.ConvertRequest{InputFile: f.name, OutputFormat: "mp4", Options: optionsFor("hardware")})
	e2e.WantProblem(t, "hardware", err, 400, "failed to initialise vaapi")
	f.await(t, admin, f.convert(t, admin, "auto"), "software")
	cards, err := admin.Cards(t.Context(), m.Node(0).Name())
	if err != nil || len(cards) != 1 || cards[0].Tests[0].CureCode != api.CureIntelDriver {
		t.Errorf("got %+v, %v, want the cure for Intel's driver", cards, err)
	}
}

func TestCardsAndProcessorsShareFilesWithAuto(t *testing.T) {
	card := ffmpegtest.NewCard(t, "h264_nvenc")
	m := nodetest.New(t, 2, withCards(card, nil), func(_ int, cfg *node.Config) { cfg.Slots, cfg.CardSlots = 1, 1 })
	ana := m.Node(1).User("ana")
	awaitTests(t, ana, m.Node(0))
	card.Forget()
	card.OnFor(ffmpegtest.Waits, realWork)
	release := card.Hold()

	first, second := upload(t, ana, "first.mp4", 2), upload(t, ana, "second.mp4", 3)
	onCard := first.convert(t, ana, "auto")
	awaitRun(t, card)
	if job := second.await(t, ana, second.convert(t, ana, "auto"), "software"); job.AssignedWorker != m.Node(1).Name() || len(job.Notes) > 0 {
		t.Errorf("got %+v, want it converted by the node without a card", job)
	}
	release()
	first.await(t, ana, onCard, "h264_nvenc")
}

func TestCardThatIsAwayIsAwaitedAndResumesAfterItsTest(t *testing.T) {
	suite.Long(t)
	card := ffmpegtest.NewCard(t, "h264_nvenc")
	m := nodetest.New(t, 3, withCards(nil, nil, card))
	ana, pc := m.Node(0).User("ana"), m.Node(2)
	awaitTests(t, ana, pc)
	first, second := upload(t, ana, "first.mp4", 2), upload(t, ana, "second.mp4", 3)
	for _, route := range []string{"/convert/preview", "/convert/estimate"} {
		ask := e2e.Sure(json.Marshal(api.ConvertRequest{InputFile: first.name, OutputFormat: "mp4", Options: optionsFor("auto")}))
		req := e2e.Sure(http.NewRequestWithContext(t.Context(), "POST", ana.Base+route, bytes.NewReader(ask)))
		req.Header = http.Header{"Authorization": {"Bearer " + ana.Token}, "Content-Type": {"application/json"}}
		resp := e2e.Sure(http.DefaultClient.Do(req))
		if text := nodetest.Read(t, resp.Body); resp.StatusCode != http.StatusOK {
			t.Errorf("%s on a node without the card: got %s, want the samples of software", route, text)
		}
	}

	card.Forget()
	card.OnFor(ffmpegtest.Hangs, "-hwaccel:.*scratch/tasks")
	running, name := first.convert(t, ana, "auto"), pc.Name()
	awaitRun(t, card)
	pc.Kill()
	card.Off(ffmpegtest.Hangs)
	pc.Restart()
	first.await(t, ana, running, "h264_nvenc")

	pc.Kill()
	e2e.WaitDead(t, m.Node(0), name)
	waiting := second.convert(t, ana, "hardware")
	pc.Restart()
	second.await(t, ana, waiting, "h264_nvenc")
}

func TestCardOfAConvertOnlyNodeIsShownAndUsed(t *testing.T) {
	suite.Long(t)
	card, m := ffmpegtest.NewCard(t, "h264_nvenc"), nodetest.New(t, 1)
	admin := m.Node(0).Admin()
	code := e2e.Sure(admin.CreateJoinCodeFor(t.Context(), api.JoinCodeRequest{ConvertOnly: true})).Code
	laptop := m.Add(withCards(nil, card), func(_ int, cfg *node.Config) {
		cfg.Join, cfg.Secret, cfg.Slots, cfg.CardSlots = []string{code}, "", 3, 3
	})
	awaitTests(t, admin, laptop)
	for _, f := range []film{upload(t, admin, "short.mp4", 2), uploadLarge(t, admin)} {
		f.await(t, admin, f.convert(t, admin, "hardware"), "h264_nvenc")
	}
	if cards, err := admin.Cards(t.Context(), laptop.Name()); err != nil || len(cards) != 1 || !cards[0].Tests[0].Passed {
		t.Errorf("got %+v, %v, want its card", cards, err)
	}
}

func TestCardWithAnotherScaleStillPassesTheProof(t *testing.T) {
	crfs := map[bool]float64{}
	for _, coarse := range []bool{true, false}[:suite.Size(1, 2)] {
		card := ffmpegtest.NewCard(t, "hevc_nvenc")
		if coarse {
			card.On(ffmpegtest.Coarse)
		}
		ana := nodetest.New(t, 1, withCards(card)).Node(0).User("ana")
		const wasteful = "-f lavfi -i testsrc2=s=320x180:r=10:d=6,gblur=1 -preset ultrafast -qp 1 -g 1"
		e2e.Upload(t, ana, "film.mkv", e2e.Encode(t, "film.mkv", strings.Fields(wasteful)...))
		asked, err := ana.Convert(t.Context(), api.ConvertRequest{
			InputFile: "film.mkv", Purpose: "save-space", OutputFormat: "mkv", Temporary: true, Replace: &api.Replace{},
			Options: json.RawMessage(`{"encoder": "auto"}`),
		})
		if err != nil {
			t.Fatal(err)
		}

		job := e2e.WaitJob(t, ana, asked.JobID)
		if crfs[coarse] = job.CRF; !job.Proved || job.Encoder != "hevc_nvenc" || job.CRF == 0 {
			t.Fatalf("got %+v, want a proved result of the card", job)
		}
		if slices.ContainsFunc(card.Runs("scratch/tasks"), func(run string) bool { return strings.Contains(run, "-hwaccel") }) {
			t.Error("the card has decoded a film that may be replaced, and could have hidden its damage")
		}
	}
	if len(crfs) == 2 && crfs[true] > crfs[false]-5 {
		t.Errorf("got the settings %v, want a much lower one for the coarse card", crfs)
	}
}

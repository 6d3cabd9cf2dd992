package previews

import (
	"context"
	"errors"
	"io"
	"log/slog"
	"os"
	"path/filepath"
	"testing"
	"testing/synctest"
	"time"

	"malla/blobs"
	"malla/cluster/state"
	"malla/node/ffmpeg"
	"malla/node/input"
	"malla/node/media"
	"malla/node/nodetest/suite"
)

// A desk is everything that a maker needs. Its Look never sees anything, but tells
// who looks, and ends when it is told to.
type desk struct {
	*state.State
	looks chan ffmpeg.InputFile
	end   chan error
}

func (d desk) Propose(_ context.Context, cmd state.Command) (state.Result, error) {
	data, err := state.Encode("", cmd)
	if err != nil {
		return state.Result{}, err
	}
	return d.Apply(d.View().Index()+1, data)
}

// served has every blob as some file of this machine.
type served struct{ input.Blobs }

func (served) ServedPath(blobs.Ref) (string, bool) {
	path, err := os.Executable()
	return path, err == nil
}

func (d desk) Write(context.Context, string, io.Reader, int64) (blobs.Blob, error) {
	return blobs.Blob{}, errors.New("nothing was seen")
}
func (d desk) Forget(string) error { return nil }
func (d desk) Looked(bool)         {}

func (d desk) Look(ctx context.Context, v ffmpeg.InputFile) (Decoded, error) {
	d.looks <- v
	select {
	case err := <-d.end:
		return Decoded{}, err
	case <-ctx.Done():
		return Decoded{}, ctx.Err()
	}
}

// maker is one that has this desk for itself.
func (d desk) maker(dir string) *Generator {
	return New(Config{Node: "a", State: d, Proposer: d, Blobs: served{}, Intake: d, FFmpeg: d, Metrics: d, Scratch: filepath.Join(dir, "looks"), Logger: slog.New(slog.DiscardHandler),
		Makers: func() []blobs.Holder { return []blobs.Holder{{ID: "a", Weight: 1}} },
		Recall: func(c state.Content) media.Info {
			return media.Info{Size: c.Blob.Size, Tags: map[string]string{"ref": c.Blob.Ref.String()}}
		}})
}

func TestPreviewsAddTheMissingIndexOfAFilm(t *testing.T) {
	made := ""
	m := New(Config{Logger: slog.New(slog.DiscardHandler), Index: func(_ context.Context, item state.Media) (media.Index, error) {
		made += string(item.ID)
		return media.Index{}, nil
	}})
	for id, content := range map[state.MediaID]state.Content{
		"film": {Kind: "video"}, "song": {Kind: "audio"}, "indexed": {Kind: "video", Index: blobs.Blob{Ref: blobs.RefOf([]byte("index"))}},
	} {
		m.index(t.Context(), state.Media{ID: id, Content: content})
	}
	if want := "film"; made != want {
		t.Errorf("indexes were made of %q, want %q", made, want)
	}
}

func TestWhoeverWaitsForAPictureGetsItNext(t *testing.T) {
	dir := t.TempDir()
	synctest.Test(t, func(t *testing.T) {
		time.Sleep(time.Until(time.Date(2027, 1, 1, 0, 0, 0, 0, time.UTC))) // the songs came before
		d := desk{songsOf(t, 3), make(chan ffmpeg.InputFile), make(chan error)}
		m := d.maker(dir)
		ctx, cancel := context.WithCancel(t.Context())
		ended := make(chan error)
		go func() { ended <- m.Run(ctx) }()
		looks := func(name string, u ffmpeg.Urgency) {
			t.Helper()
			v := <-d.looks
			if v.Info.Tags["ref"] != blobs.RefOf([]byte(name)).String() || v.Urgency != u {
				t.Errorf("it looks at %v with urgency %d, want %s with %d", v.Info.Tags, v.Urgency, name, u)
			}
		}
		looks("song2", ffmpeg.Background)
		m.Request("song0")
		looks("song0", ffmpeg.Quick)
		m.Request("song1") // which waits for the one that somebody waits for, too
		synctest.Wait()
		d.end <- &ffmpeg.Error{Kind: ffmpeg.Damaged}
		looks("song1", ffmpeg.Quick)
		d.end <- &ffmpeg.Error{Kind: ffmpeg.Damaged}
		looks("song2", ffmpeg.Background)
		cancel()
		<-ended
	})
}

func TestPreviewsAreGivenUpOnlyForFaultsOfTheFile(t *testing.T) {
	suite.Slow(t)
	for _, row := range []struct {
		name  string
		err   error
		tries int // in two days
	}{
		{"a damaged file is looked at twice", &ffmpeg.Error{Kind: ffmpeg.Damaged}, state.MaxPreviewAttempts},
		{"a file that takes all the time that it may is looked at twice", &ffmpeg.Error{Kind: ffmpeg.TimeLimit}, state.MaxPreviewAttempts},
		{"a look that the system killed is made later, more and more seldom", &ffmpeg.Error{Kind: ffmpeg.Memory}, 14},
		{"a look that a busy machine held up is made later", &ffmpeg.Error{Kind: ffmpeg.Stalled}, 14},
		{"a look for which the node had no room is made later", &ffmpeg.Error{Kind: ffmpeg.DiskFull}, 14},
		{"a look that the disk kept from being made is made later", errors.New("input/output error"), 14},
	} {
		t.Run(row.name, func(t *testing.T) {
			suite.LongExcept(t, "a_damaged_file_is_looked_at_twice", "a_look_that_the_disk_kept_from_being_made_is_made_later")
			dir := t.TempDir()
			synctest.Test(t, func(t *testing.T) {
				time.Sleep(time.Until(time.Date(2027, 1, 1, 0, 0, 0, 0, time.UTC))) // the song came before
				d := desk{songsOf(t, 1), make(chan ffmpeg.InputFile), make(chan error)}
				ctx, cancel := context.WithCancel(t.Context())
				ended := make(chan error)
				go func() { ended <- d.maker(dir).Run(ctx) }()
				tries := 0
				for over := time.After(48 * time.Hour); over != nil; {
					select {
					case <-d.looks:
						tries++
						d.end <- row.err
					case <-over:
						over = nil
					}
				}
				cancel()
				<-ended
				song, _ := d.View().Media("song0")
				if tries != row.tries || song.Looks.Wanted() != (row.tries > state.MaxPreviewAttempts) {
					t.Errorf("%d tries, then %+v", tries, song.Looks)
				}
			})
		})
	}
}

func TestPreviewsBacklogWaitsForUsersAndScans(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		d := desk{State: songsOf(t, backlog+5)}
		m, used := d.maker(t.TempDir()), time.Now()
		m.queue.delay = -100 * 365 * 24 * time.Hour // the clock of the test is before the songs came
		m.cfg.Used = func() time.Time { return used }
		works := func(when string, want bool) {
			t.Helper()
			if item, _ := m.next(d.View()); (item != nil) != want {
				t.Errorf("%s, it takes %v", when, item)
			}
		}
		works("at first", true)
		works("right after a request", false)
		m.Request("song1")
		works("when somebody asks for a picture", true)
		<-time.After(quiet)
		works("when users are quiet", true)
		<-time.After(whileUsed)
		used = time.Now()
		works("when users are never quiet", true)
		<-time.After(whileUsed)
		must(t, d.State, state.RegisterNode{ID: "a", Name: "a", Level: state.Level}, state.AddSource{Source: state.Source{ID: "s", Node: "a", Dir: "/nas", Owner: "u"}})
		works("during a scan", false)
	})
}

func TestPreviewsAreRetriedSoonWhileFFmpegIsUpgraded(t *testing.T) {
	dir := t.TempDir()
	synctest.Test(t, func(t *testing.T) {
		time.Sleep(time.Until(time.Date(2027, 1, 1, 0, 0, 0, 0, time.UTC))) // the song came before
		d := desk{songsOf(t, 1), make(chan ffmpeg.InputFile), make(chan error)}
		go d.maker(dir).Run(t.Context())
		limit := time.After(time.Minute)
		for attempt := range state.MaxPreviewAttempts + 2 {
			select {
			case <-d.looks:
				d.end <- ffmpeg.ErrBusy
			case <-limit:
				t.Fatalf("got only %d attempts in a minute", attempt)
			}
		}
	})
}

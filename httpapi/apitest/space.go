package apitest

import (
	"context"

	"malla/blobs"
	"malla/cluster/state"
	"malla/httpapi/api"
	"malla/node/space"
)

// savedSpace reports one waiting film, and pretends to reach originals.
type savedSpace struct{}

func (savedSpace) Report(*state.View, space.Query) (api.SpaceReport, state.RuleID, error) {
	film := api.SpaceFile{
		ID: "film", Path: "Films/Night Walk.mkv", Codec: "h264", Bytes: 31e9, Duration: 7200, State: api.SpaceWaiting, Reason: api.SpaceNoRule, Expected: 9e9,
	}
	return api.SpaceReport{
		Folder: "Films", Videos: 1, Bytes: film.Bytes, Expected: film.Expected, Unchecked: 1, Counts: api.SpaceCounts{Waiting: 1},
		Codecs: []api.CodecShare{{Codec: film.Codec, Videos: 1, Bytes: film.Bytes}}, Files: []api.SpaceFile{film},
	}, "", nil
}

func (savedSpace) UndoInFolder(context.Context, *state.Media) error { return nil }

func (savedSpace) Compare(context.Context, state.Media, state.Media, api.PreviewQuery) (api.Preview, error) {
	picture := api.Picture{Type: "image/png", Width: 1920, Height: 1080, Data: []byte("\x89PNG")}
	return api.Preview{At: 90, Seconds: 7200, Original: picture, Result: picture}, nil
}

func (s savedSpace) CompareInFolder(ctx context.Context, m *state.Media, q api.PreviewQuery) (api.Preview, error) {
	return s.Compare(ctx, *m, *m, q)
}

// AddReplaced gives a user a served video that a smaller one has replaced, and returns its ID.
func (r *Rig) AddReplaced(as string) string {
	r.T.Helper()
	r.Upgrade()
	r.Token(as)
	content := func(text string) state.Content {
		ref := blobs.RefOf([]byte(text))
		return state.Content{Blob: blobs.Blob{Ref: ref, SHA256: ref, Size: int64(len(text))}, Kind: "video", Type: "video/x-matroska"}
	}
	source := state.Source{ID: "replacing", Dir: "/replacing", Owner: r.User(as).ID, As: "Films", AllowsReplace: true}
	for _, n := range r.Log.View().Nodes() {
		source.Node = n.ID
	}
	add := state.AddMedia{
		ID: "replaced", Owner: source.Owner, Name: "a.mkv", Place: "Films/a.mkv", Source: source.ID, In: "a.mkv",
		Content: content("original"), At: r.Clock.Now(),
	}
	r.Log.Must(r.T, state.AddSource{Source: source}, add)
	old := state.ServedVersion{File: r.Log.View().Item(add.ID).Version(), In: add.In}
	r.Log.Must(r.T, state.ReplaceServedFile{Source: source.ID, Old: old, In: add.In, Content: content("small"), TrashID: "original", At: add.At})
	return string(add.ID)
}

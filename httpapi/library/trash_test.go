package library_test

import (
	"cmp"
	"context"
	"fmt"
	"net/http"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"malla/cluster/state"
	"malla/httpapi"
	"malla/httpapi/api"
	"malla/httpapi/apitest"
)

func trash(r *apitest.Rig, as string) api.TrashList {
	r.T.Helper()
	return apitest.Read[api.TrashList](r.Do(apitest.Request{Method: "GET", Path: "/trash", As: as}).Want(200))
}

// TestTrashDeleteRestoreAndPurge is the contract of deleting and of having it back.
func TestTrashDeleteRestoreAndPurge(t *testing.T) {
	r := apitest.New(t)
	item := r.Put("ana", "song.mp3", "sound")
	link := apitest.Read[api.Shared](r.Do(apitest.Request{Method: "POST", Path: "/share/song.mp3?minutes=600", As: "ana"}).Want(200))
	share := link.URL[strings.Index(link.URL, "/s/"):]
	deleted := r.Clock.Now()
	gone := apitest.Read[api.Deleted](r.Do(apitest.Request{Method: "DELETE", Path: "/media/song.mp3", As: "ana"}).Want(200))
	if goes := deleted.Add(apitest.TrashKeep); !gone.OK || gone.ID != item.ID || gone.Name != "song.mp3" || !gone.GoesAt.Equal(goes) {
		t.Errorf("deleted: %+v, want until %s", gone, goes)
	}
	for _, path := range []string{"/media/song.mp3", "/media/" + item.ID, "/media/song.mp3/info"} {
		r.Do(apitest.Request{Method: "GET", Path: path, As: "ana"}).Want(404)
	}
	r.Do(apitest.Request{Method: "GET", Path: share}).Want(404)
	if list := apitest.Read[api.MediaList](r.Do(apitest.Request{Method: "GET", Path: "/media", As: "ana"}).Want(200)); len(list.Objects) != 0 {
		t.Errorf("the library still shows %q, want none", list.Objects)
	}
	r.Clock.Advance(time.Hour)
	list := trash(r, "ana")
	if len(list.Items) != 1 || list.Keep != int64(apitest.TrashKeep/time.Second) {
		t.Fatalf("the trash shows %+v, want 1 Items and Keep %v", list, int64(apitest.TrashKeep/time.Second))
	}
	if x := list.Items[0]; x.ID != item.ID || x.SHA256 != item.SHA256 || !x.DeletedAt.Equal(deleted) || !x.GoesAt.Equal(gone.GoesAt) {
		t.Errorf("in the trash: %+v", x)
	}
	if others := trash(r, "bob"); len(others.Items) != 0 {
		t.Errorf("bob sees %+v, want no Items", others)
	}

	other := r.Put("ana", "song.mp3", "other sound")
	back := apitest.Read[api.Restored](r.Do(apitest.Request{Method: "POST", Path: "/trash/" + item.ID + "/restore", As: "ana"}).Want(200))
	if !back.OK || back.ID != item.ID || back.Name != "song (2).mp3" || back.Item.Name != back.Name {
		t.Errorf("restored: %+v", back)
	}
	if got, want := r.Do(apitest.Request{Method: "GET", Path: "/media/song%20(2).mp3", As: "ana"}).Want(200), "sound"; string(got.Body) != want {
		t.Errorf("its bytes are %q, want %q", got.Body, want)
	}
	r.Do(apitest.Request{Method: "GET", Path: share}).Want(200)
	r.Do(apitest.Request{Method: "POST", Path: "/trash/" + item.ID + "/restore", As: "ana"}).Want(404)

	for _, id := range []string{item.ID, other.ID} {
		r.Do(apitest.Request{Method: "DELETE", Path: "/media/" + id, As: "ana"}).Want(200)
	}
	if got := trash(r, "ana").Items; len(got) != 2 || got[0].ID != other.ID {
		t.Errorf("want the latest deletion first: %+v", got)
	}
	r.Do(apitest.Request{Method: "DELETE", Path: "/trash/" + item.ID, As: "ana"}).Want(200)
	r.Do(apitest.Request{Method: "DELETE", Path: "/trash/" + item.ID, As: "ana"}).Want(404)
	r.Do(apitest.Request{Method: "DELETE", Path: "/trash", As: "ana"}).Refused(400, "confirm")
	r.Do(apitest.Request{Method: "DELETE", Path: "/trash/", As: "ana"}).Want(http.StatusTemporaryRedirect) // to the one that asks
	if n := len(trash(r, "ana").Items); n != 1 {
		t.Fatalf("%d items after an emptying that was not confirmed, want 1", n)
	}
	if e := apitest.Read[api.Emptied](r.Do(apitest.Request{Method: "DELETE", Path: "/trash?confirm=true", As: "ana"}).Want(200)); !e.OK || e.Deleted != 1 {
		t.Errorf("emptied: %+v, want OK true and Deleted 1", e)
	}
	if n := len(trash(r, "ana").Items); n != 0 {
		t.Errorf("%d items in an emptied trash, want 0", n)
	}
}

// TestEmptyingTakesWhatWasShown deletes an item after the list was fetched that
// the question was about, and has more in the trash than one log entry ends.
func TestEmptyingTakesWhatWasShown(t *testing.T) {
	r := apitest.New(t)
	ana := r.User("ana").ID
	content := r.Disk.Content(t, "sound")
	const batch = 1000 // items that one entry ends
	for i := range batch + 2 {
		id := state.MediaID(fmt.Sprint(i))
		r.Log.Must(t, state.AddMedia{ID: id, Owner: ana, Name: fmt.Sprintf("%d.mp3", i), Content: content, At: r.Clock.Now()},
			state.RemoveMedia{ID: id, Owner: ana, Keep: time.Hour, At: r.Clock.Now()})
	}
	shown := trash(r, "ana")
	late := r.Put("ana", "late.mp3", "late sound")
	r.Do(apitest.Request{Method: "DELETE", Path: "/media/late.mp3", As: "ana"}).Want(200)
	r.Do(apitest.Request{Method: "DELETE", Path: "/trash?confirm=true&index=x", As: "ana"}).Refused(400, "index")
	empty := fmt.Sprintf("/trash?confirm=true&index=%d", shown.Index)
	if e := apitest.Read[api.Emptied](r.Do(apitest.Request{Method: "DELETE", Path: empty, As: "ana"}).Want(200)); e.Deleted != len(shown.Items) {
		t.Errorf("%d were deleted, want the %d that were shown", e.Deleted, len(shown.Items))
	}
	if left := trash(r, "ana"); left.Total != 1 || left.Items[0].ID != late.ID {
		t.Errorf("left: %+v, want what was deleted after the look", left)
	}
	if e := apitest.Read[api.Emptied](r.Do(apitest.Request{Method: "DELETE", Path: empty, As: "ana"}).Want(200)); e.Deleted != 0 {
		t.Errorf("a second time %d were deleted, want 0", e.Deleted)
	}
	if e := apitest.Read[api.Emptied](r.Do(apitest.Request{
		Method: "DELETE", Path: "/trash?confirm=true&index=18446744073709551615", As: "ana",
	}).Want(200)); e.Deleted != 1 {
		t.Errorf("%d were deleted, want what is there now", e.Deleted)
	}
}

func TestPagesOfTheTrash(t *testing.T) {
	r := apitest.New(t)
	for _, name := range []string{"a.mp3", "b.mp3", "c.mp3", "d.mp3", "e.mp3"} {
		r.Put("ana", name, name)
		r.Do(apitest.Request{Method: "DELETE", Path: "/media/" + name, As: "ana"}).Want(200)
	}
	c := &api.Client{Base: r.URL, Token: r.Token("ana")}
	var got []string
	for q := (api.TrashQuery{Limit: 2}); ; {
		part, err := c.Trash(t.Context(), q)
		if err != nil {
			t.Fatal(err)
		}
		for _, x := range part.Items {
			got = append(got, x.Name)
		}
		if left := 5 - len(got); part.Total != 5 && part.Total != 4 || len(part.Items) > 2 || (part.Next == "") != (left == 0) {
			t.Errorf("a part: %+v", part)
		}
		if part.Next == "" {
			break
		}
		if len(got) == 2 { // what was told last is gone when the next part is asked for
			if err := c.Purge(t.Context(), part.Items[1].ID); err != nil {
				t.Fatal(err)
			}
		}
		q.Cursor = part.Next
	}
	if want := []string{"e.mp3", "d.mp3", "c.mp3", "b.mp3", "a.mp3"}; !slices.Equal(got, want) {
		t.Errorf("the parts are %q, want %q", got, want)
	}
	r.Do(apitest.Request{Method: "GET", Path: "/trash?limit=many", As: "ana"}).Refused(400, "limit")
	r.Do(apitest.Request{Method: "GET", Path: "/trash?cursor=many", As: "ana"}).Refused(400, "cursor")
}

func TestWithoutATrashDeletingIsForGood(t *testing.T) {
	r := apitest.New(t, func(c *httpapi.Config) { c.TrashKeep = 0 })
	r.Put("ana", "song.mp3", "sound")
	p := r.Do(apitest.Request{Method: "DELETE", Path: "/media/song.mp3", As: "ana"}).Want(200)
	if strings.Contains(string(p.Body), "goes_at") {
		t.Errorf("it promises a trash: %s", p.Body)
	}
	if list := trash(r, "ana"); len(list.Items) != 0 || list.Keep != 0 {
		t.Errorf("the trash shows %+v, want no Items and Keep 0", list)
	}
}

// TestEventsOfTheTrash is what a page that shows it hears.
func TestEventsOfTheTrash(t *testing.T) {
	r := apitest.New(t)
	item := r.Put("ana", "song.mp3", "sound")
	e := r.OpenEvents("/events", "ana")
	e.Next("ready")
	r.Do(apitest.Request{Method: "DELETE", Path: "/media/song.mp3", As: "ana"}).Want(200)
	_, data := e.Next("media")
	apitest.WantParts(t, data, item.ID, `"deleted":true`, `"goes_at":"`)
	r.Do(apitest.Request{Method: "POST", Path: "/trash/" + item.ID + "/restore", As: "ana"}).Want(200)
	_, data = e.Next("media", "trash")
	apitest.WantParts(t, data, item.ID, `"sha256"`)
	r.Do(apitest.Request{Method: "DELETE", Path: "/media/song.mp3", As: "ana"}).Want(200)
	e.Next("media")
	r.Do(apitest.Request{Method: "DELETE", Path: "/trash?confirm=true", As: "ana"}).Want(200)
	name, data := e.Next("media", "trash")
	apitest.WantParts(t, name+" "+data, "trash ", item.ID, `"purged":true`)
}

// catchingUp is a node that calls catchUp when it needs the newest state.
type catchingUp struct {
	*apitest.Log
	catchUp func() error
}

func (n *catchingUp) ReadIndex(context.Context) (uint64, error) {
	err := n.catchUp()
	return n.View().Index(), err
}

func TestTrashIsUsedByANodeWithStaleSettings(t *testing.T) {
	for path, as := range map[string]string{"/media/m1": "ana", "/folders/A": "ana", "/users/ana": "root"} {
		node := &catchingUp{catchUp: func() error { return nil }}
		r := apitest.New(t, func(c *httpapi.Config) { node.Log, c.Proposer = c.Proposer.(*apitest.Log), node })
		r.Upgrade()
		r.Token(as)
		ana := r.User("ana").ID
		r.Log.Must(t, state.AddMedia{ID: "m1", Owner: ana, Name: "a.mp3", Place: "A/a.mp3", Content: r.Disk.Content(t, "sound")})
		r.Do(apitest.Request{Method: "PATCH", Path: "/settings", As: "root", Body: map[string]any{"trash_keep": 0}}).Want(200)
		remove := apitest.Request{Method: "DELETE", Path: path, As: as}
		node.catchUp = func() error { return context.DeadlineExceeded }
		r.Do(remove).Want(503)

		node.catchUp = sync.OnceValue(func() error {
			s, _ := r.Log.View().Settings()
			s.TrashKeep = 5 * time.Hour
			r.Log.Must(t, state.SetSettings{Settings: s, Before: s.Changed, At: r.Clock.Now()})
			return nil
		})
		r.Do(remove).Want(200)
		file, _ := r.Log.View().Trashed("m1")
		account, _ := r.Log.View().User(ana)
		if got, want := cmp.Or(file.Goes, account.Goes), r.Clock.Now().Add(5*time.Hour); !got.Equal(want) {
			t.Errorf("DELETE %s: got kept until %v, want %v", path, got, want)
		}
	}
}

func TestDeletionHandlesMoreFilesThanOneLogEntry(t *testing.T) {
	const files = 1001
	r := apitest.New(t)
	r.Upgrade()
	ana, bob, content := r.User("ana").ID, r.User("bob").ID, r.Disk.Content(t, "sound")
	for i := range files {
		name := fmt.Sprintf("%d.mp3", i)
		r.Log.Must(t, state.AddMedia{ID: state.MediaID(name), Owner: ana, Name: name, Place: "A/" + name, Content: content, Put: &state.Put{}})
	}
	r.Do(apitest.Request{Method: "DELETE", Path: "/users/ana?to=bob", As: "root"}).Want(200)
	r.Do(apitest.Request{Method: "DELETE", Path: "/folders/A", As: "bob"}).Want(200)
	page := apitest.Read[api.TrashList](r.Do(apitest.Request{Method: "GET", Path: "/trash?limit=2", As: "bob"}).Want(200))
	if got := len(page.Items); got != files { // a page does not split the files of one log entry
		t.Errorf("got %d files in the new owner's trash, want %d", got, files)
	}
	r.Do(apitest.Request{Method: "DELETE", Path: "/users/bob", As: "root"}).Want(200)
	r.Do(apitest.Request{Method: "POST", Path: "/users/bob/erase", As: "root"}).Want(200)
	for id, want := range map[state.UserID]bool{ana: true, bob: false} {
		if _, got := r.Log.View().User(id); got != want {
			t.Errorf("user %s: got kept %t, want %t", id, got, want)
		}
	}
}

func TestEraseTakesOnlyTheAccountThatWasNamed(t *testing.T) {
	r := apitest.New(t)
	r.Upgrade()
	for i, name := range []string{"carl", "carl", "carla"} {
		id, at := state.UserID(fmt.Sprint("gone", i)), r.Clock.Now().Add(time.Duration(i)*time.Minute)
		r.Log.Must(t, state.AddUser{ID: id, Name: name, Password: "hash", At: at}, state.RemoveUser{User: id, Keep: time.Hour, At: at})
	}
	r.Do(apitest.Request{Method: "POST", Path: "/users/carl/erase", As: "root"}).Want(200) // the one that was deleted last
	for id, want := range map[state.UserID]bool{"gone0": true, "gone1": false, "gone2": true} {
		if _, got := r.Log.View().User(id); got != want {
			t.Errorf("user %s: got kept %t, want %t", id, got, want)
		}
	}
}

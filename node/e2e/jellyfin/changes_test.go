package jellyfin_test

import (
	"context"
	"fmt"
	"slices"
	"testing"
	"time"

	"github.com/coder/websocket"
	"github.com/coder/websocket/wsjson"

	"malla/httpapi/api"
	"malla/node/nodetest"
)

// listen opens the app's socket, and returns a function that waits for a message of a type whose data has an ID in a field.
func (a *app) listen() (await func(messageType, field, id string)) {
	conn, _, err := websocket.Dial(a.t.Context(), a.url+"/socket?ApiKey="+a.token, nil)
	if err != nil {
		a.t.Fatal(err)
	}
	a.t.Cleanup(func() { conn.CloseNow() })
	await = func(messageType, field, id string) {
		a.t.Helper()
		ctx, cancel := context.WithTimeout(a.t.Context(), time.Minute)
		defer cancel()
		for {
			var message object
			if err := wsjson.Read(ctx, conn, &message); err != nil {
				a.t.Fatalf("no %s with %s in %s: %v", messageType, id, field, err)
			}
			list, _ := at(message, "Data", field).([]any)
			if message["MessageType"] == messageType && (field == "" || slices.ContainsFunc(list, func(one any) bool { return at(one, "ItemId") == id || fmt.Sprint(one) == id })) {
				return
			}
		}
	}
	await("ForceKeepAlive", "", "")
	return await
}

func TestSocketTellsChanges(t *testing.T) {
	t.Parallel()
	h := newHome(t, 1)
	a, b := h.app(0, "kodi").signIn(h.ana), h.app(0, "tv").signIn(h.Node(0).User("bob"))
	ana, bob := a.listen(), b.listen()
	h.put("Films/Pond (2010)/Pond (2010).mp4", clip(t, "a.mp4", 200))
	pond, file := a.id("Pond"), h.items["Pond (2010).mp4"].ID
	ana("LibraryChanged", "ItemsAdded", pond)
	h.put("Films/Pond (2010)/movie.nfo", []byte("<movie><plot>Frogs.</plot></movie>"))
	h.rest("POST /media/"+file+"/grants", `{"user": "bob"}`)
	if err := h.ana.SetPosition(t.Context(), file, api.Progressed{Seen: new(true)}); err != nil {
		t.Fatal(err)
	}
	shared := b.id("Pond")
	ana("LibraryChanged", "ItemsUpdated", pond)
	bob("LibraryChanged", "ItemsAdded", shared)
	ana("UserDataChanged", "UserDataList", pond)
	a.want(204, "POST /Sessions/Playing/Stopped", object{"ItemId": pond}) // which changes nothing
	ana("UserDataChanged", "UserDataList", pond)
	must(h.ana.Delete(t.Context(), file))
	ana("LibraryChanged", "ItemsRemoved", pond)
	bob("LibraryChanged", "ItemsRemoved", shared)
}

func TestSyncQueueHasTheChangesAcrossARestart(t *testing.T) {
	t.Parallel()
	h := newHome(t, 1)
	h.putLabelled()
	a := h.app(0, "kodi").signIn(h.ana)
	equal(t, "the plug-in", a.call("GET /Jellyfin.Plugin.KodiSyncQueue/GetPluginSettings", "", nil)["IsEnabled"], true)
	since := func(at time.Time) object {
		return a.call("GET /Jellyfin.Plugin.KodiSyncQueue/1/GetItems?filter=None&LastUpdateDT="+at.UTC().Format(time.RFC3339Nano), "", nil)
	}
	pond, lake, sand := a.id("Pond"), a.id("Lake"), a.id("Sand")
	a.call("POST /UserFavoriteItems/"+lake, "UserData", nil)
	first := since(time.Time{})["ItemsAdded"].([]any)
	equal(t, "everything, the series first", []any{len(first), first[0]}, []any{7, a.id("Tide")})

	await := a.listen() // it keeps the journal open
	h.put("Films/Dune (2002).mp4", clip(t, "a.mp4", 200))
	dune := a.id("Dune")
	await("LibraryChanged", "ItemsAdded", dune)

	synced := time.Now()
	h.Node(0).Kill()
	h.Node(0).Restart()
	h.ana, a.url = h.ana.At(h.Node(0).URL()), h.Node(0).URL()+"/jellyfin"
	nodetest.Eventually(t, "the node is back", h.Node(0).Ready)
	must(h.ana.Delete(t.Context(), h.items["Sand (1999).mp4"].ID))
	must(h.ana.Delete(t.Context(), h.items["Dune (2002).mp4"].ID))
	h.put("Films/Reef (2001).mp4", clip(t, "a.mp4", 200))
	must(h.ana.Edit(t.Context(), h.items["Pond (2010).mp4"].ID, api.MediaChange{Tags: map[string]*string{"description": new("Frogs.")}}))
	a.call("DELETE /UserFavoriteItems/"+lake, "UserData", nil)
	got := since(synced)
	equal(t, "added and updated", []any{got["ItemsAdded"], got["ItemsUpdated"]}, [][]string{{a.id("Reef")}, {pond}})
	removed := got["ItemsRemoved"].([]any)
	equal(t, "removed", []any{len(removed), slices.Contains(removed, any(sand)), slices.Contains(removed, any(dune))}, "[2 true true]")
	equal(t, "user data", []any{len(got["UserDataChanged"].([]any)), at(got, "UserDataChanged", 0, "ItemId")}, []any{1, lake})
	equal(t, "nothing since", since(time.Now()), "map[ItemsAdded:[] ItemsRemoved:[] ItemsUpdated:[] UserDataChanged:[]]")
	a.want(400, "GET /Jellyfin.Plugin.KodiSyncQueue/1/GetItems?LastUpdateDT=yesterday", nil)
}

package state

import (
	"testing"
	"time"
)

// at returns a story whose mesh agreed on that level, with ana, an administrator and
// another one.
func at(t *testing.T, level int) *story {
	st := begin(t)
	for _, n := range []string{"n1", "n2"} {
		st.ok(RegisterNode{ID: NodeID(n), Name: n, Level: level, At: now})
	}
	st.ok(RaiseLevel{To: level})
	st.ok(AddFirstAdmin{AddUser{ID: "root", Name: "root", Password: "phc", At: now}})
	st.ok(MakeUser{ID: "boss", Name: "boss", Password: "phc", Role: Admin, At: now})
	return st
}

// TestConversionsEndWithTheRight converts a song of ana's for u2 while that is closed to
// them, at the level before and at this one.
func TestConversionsEndWithTheRight(t *testing.T) {
	one := song("m1", "song.mp3", "sound")
	one.Content.Kind, one.Content.Tags = "audio", TagsOf(map[string]string{"artist": "Tide", "album": "Blue Hour"})
	album := (&Media{Owner: "u1", Content: one.Content}).AlbumKey().String()
	library := Grant{Owner: "u1", To: "u2", Scope: WholeLibrary}
	onAlbum := Grant{Owner: "u1", To: "u2", Scope: OneAlbum, Ref: album}
	onList := Grant{Owner: "u1", Scope: OnePlaylist, Ref: "p1"}
	another := Grant{Owner: "u1", To: "u2", Scope: OneItem, Ref: "m2"}
	for _, row := range []struct {
		what    string
		open    []Grant
		closing []Command
		album   string // that the worker tells in the end
		stays   bool
	}{
		{"nothing is closed", []Grant{library}, nil, album, true},
		{"the library is closed", []Grant{library}, []Command{RemoveGrant{Grant: library, At: now}}, album, false},
		{"the library is closed, as older nodes do it", []Grant{library}, []Command{RemoveGrant{Grant: library}}, album, false},
		{"the library is closed, and something else is open", []Grant{library, another}, []Command{RemoveGrant{Grant: library, At: now}}, album, false},
		{"the library is closed, and the album is open", []Grant{library, onAlbum}, []Command{RemoveGrant{Grant: library, At: now}}, album, true},
		{"the album is closed", []Grant{onAlbum}, []Command{RemoveGrant{Grant: onAlbum, At: now}}, album, false},
		{"the song is on another album by now", []Grant{onAlbum}, nil, "another", false},
		{"the worker does not tell of an album", []Grant{onAlbum}, nil, "", true},
		{"the song leaves the playlist", []Grant{onList}, []Command{EditPlaylist{ID: "p1", Owner: "u1", Clear: true}}, album, false},
		{"the song is deleted", []Grant{library}, []Command{RemoveMedia{ID: "m1", Owner: "u1", Keep: time.Hour, At: now}}, album, false},
		{"the song is gone for good", []Grant{library}, []Command{RemoveMedia{ID: "m1", Owner: "u1"}}, album, false},
		{"the owner is deleted", []Grant{library}, []Command{RemoveUser{User: "u1", Keep: time.Hour, At: now}}, album, false},
	} {
		for _, level := range []int{RevokeLevel - 1, RevokeLevel} {
			st := at(t, level)
			st.ok(one)
			st.ok(song("m2", "other.mp3", "other sound"))
			st.ok(AddPlaylist{ID: "p1", Owner: "u1", Name: "best", Media: []MediaID{"m1"}, At: now})
			for _, g := range row.open {
				st.ok(AddGrant{g})
			}
			told := func(album string) string {
				if level < RevokeLevel {
					return ""
				}
				return album
			}
			job := convert("j1")
			job.Owner, job.Media, job.Album = "u2", "m1", told(album)
			st.ok(job)
			task := job.Tasks[0].ID
			st.ok(AssignTasks{Assignments: []Assignment{{Task: task, Node: "n1"}}, At: now})
			for _, c := range row.closing {
				if r, is := c.(RemoveGrant); is && level < RevokeLevel {
					r.At = time.Time{}
					c = r
				}
				st.ok(c)
			}
			st.do(FinishTask{Task: task, Attempt: 1, Output: content("made"), Media: "made", Album: told(row.album), At: now})
			j, _ := st.s.View().Job("j1")
			if _, there := st.s.View().Media("made"); there != (row.stays || level < RevokeLevel) || there != (j.State == Done) {
				t.Errorf("level %d, %s: the output is there: %t, the job is %s: %s, want %t, and a done job only with its output",
					level, row.what, there, j.State, j.Error, row.stays || level < RevokeLevel)
			}
			if _, err := st.do(RetryJob{ID: "j1", Owner: "u2", Album: told(row.album), At: now}); err == nil {
				t.Errorf("level %d, %s: it can be tried again", level, row.what)
			}
		}
	}
}

// An item of one's own may go while it is converted.
func TestOwnFilesAreConvertedToTheEnd(t *testing.T) {
	st := at(t, RevokeLevel)
	st.ok(song("m1", "song.mp3", "sound"))
	job := convert("j1")
	st.ok(job)
	st.ok(AssignTasks{Assignments: []Assignment{{Task: job.Tasks[0].ID, Node: "n1"}}, At: now})
	st.ok(RemoveMedia{ID: "m1", Owner: "u1", Keep: time.Hour, At: now})
	st.ok(FinishTask{Task: job.Tasks[0].ID, Attempt: 1, Output: content("made"), Media: "made", At: now})
	if _, there := st.s.View().Media("made"); !there {
		t.Error("the output is lost")
	}
}

func TestRevokeWhatAnAdministratorCreated(t *testing.T) {
	member, yes := Member, true
	for _, row := range []struct {
		what string
		ends Command
		job  Priority // that is left; Low where the job has ended
	}{
		{"demoted", ChangeUser{User: "boss", Role: &member, At: now}, Normal},
		{"locked", ChangeUser{User: "boss", Locked: &yes, At: now}, Low},
		{"deleted", RemoveUser{User: "boss", Keep: time.Hour, At: now}, Low},
	} {
		for _, level := range []int{RevokeLevel - 1, RevokeLevel} {
			st := at(t, level)
			mine := song("m1", "song.mp3", "sound")
			mine.Owner = "boss"
			st.ok(mine)
			job := convert("j1")
			job.Owner, job.Priority = "boss", High
			st.ok(job)
			st.ok(AddTicket{ID: "in", Role: Admin, By: "boss", For: time.Hour, At: now})
			st.ok(AddTicket{ID: "other", Role: Admin, By: "root", For: time.Hour, At: now})
			st.ok(AddTicket{ID: "shell", Role: Admin, By: Shell, For: time.Hour, At: now})
			st.ok(row.ends)
			v := st.s.View()
			_, there := v.Ticket("in", now)
			if there != (level < RevokeLevel) {
				t.Errorf("level %d, %s: the invitation is there: %t, want %v", level, row.what, there, (level < RevokeLevel))
			}
			for _, id := range []TicketID{"other", "shell"} {
				if _, there := v.Ticket(id, now); !there {
					t.Errorf("%s: the ticket %s of somebody else has gone, too", row.what, id)
				}
			}
			left, _ := v.Job("j1")
			switch {
			case level < RevokeLevel:
				if left.Priority != High || left.Ended() {
					t.Errorf("%s: before, the job is %s, %d", row.what, left.State, left.Priority)
				}
			case (row.job == Low) != left.Ended() || row.job == Normal && left.Priority != Normal:
				t.Errorf("%s: the job is %s, %d", row.what, left.State, left.Priority)
			}
		}
	}

	// What was made before the mesh agreed on the level is not worth more after that.
	st := at(t, RevokeLevel-1)
	st.ok(AddTicket{ID: "in", Role: Admin, By: "boss", For: time.Hour, At: now})
	st.ok(ChangeUser{User: "boss", Role: &member, At: now})
	st.raise()
	st.refused(UseInvitation{AddUser{ID: "u9", Name: "carol", Password: "phc", At: now}, "in"}, NotFound)
	st.refused(AddTicket{ID: "late", Role: Admin, By: "boss", For: time.Hour, At: now}, Denied)
}

func TestTokensThatSaveTheMesh(t *testing.T) {
	add := func(name string, scopes ...TokenScope) AddToken {
		return AddToken{Token{ID: TokenID(name), User: "root", Name: name, Scopes: scopes, CreatedAt: now}}
	}
	st := at(t, RevokeLevel-1)
	st.ok(add("before", TokenEverything))
	st.raise()
	st.ok(add("all", TokenEverything))
	st.ok(add("both", TokenEverything, TokenBackup))
	st.ok(add("read", TokenRead))
	for name, saves := range map[TokenID]bool{"before": true, "all": false, "both": true, "read": false} {
		if x, _ := st.s.View().Token(name); x.MayBackUp() != saves {
			t.Errorf("the token %s saves the mesh: %t", name, !saves)
		}
	}
	st.ok(SetPassword{User: "root", Before: "phc", Password: "new"})
	if len(collect(st.s.View().TokensOf("root"))) != 4 {
		t.Error("tokens ended that were to go on")
	}
	st.ok(SetPassword{User: "root", Before: "new", Password: "newer", EndTokens: true})
	if len(collect(st.s.View().TokensOf("root"))) != 0 {
		t.Error("tokens go on")
	}
}

func TestRevokingAGrantFailsOnlyJobsThatNeededIt(t *testing.T) {
	st := neighbours(t)
	all, bobs := Grant{Owner: "u1", Scope: WholeLibrary}, Grant{Owner: "u1", To: "u2", Scope: OneItem, Ref: "red"}
	for _, g := range []Grant{all, bobs, {Owner: "u3", Scope: WholeLibrary}} {
		st.ok(AddGrant{g})
	}
	for user, items := range map[UserID][]MediaID{"u1": {"red"}, "u2": {"red", "solo", "theirs"}, "u3": {"red"}} {
		for _, id := range items {
			st.ok(st.conversionBy(user, id))
		}
	}
	st.ok(AssignTasks{Assignments: []Assignment{{Task: "u3-red-t", Node: "n1"}}, At: now})
	failedWithout := func(g Grant) (ids []JobID) {
		st.ok(RemoveGrant{Grant: g, At: now})
		for j := range st.s.View().Jobs() {
			if j.State == Failed {
				ids = append(ids, j.ID)
			}
		}
		return ids
	}
	expectWords(t, "failed jobs", failedWithout(all), "u2-solo u3-red")
	expectWords(t, "failed jobs", failedWithout(bobs), "u2-red u2-solo u3-red")
}

func TestRevokingReachesJobsFromBeforeTheUpgrade(t *testing.T) {
	st := at(t, RevokeLevel-1)
	st.ok(song("m1", "song.mp3", "sound"))
	st.refused(st.conversionBy("u2", "m1"), NotFound)
	st.ok(AddGrant{Grant{Owner: "u1", To: "u2", Scope: WholeLibrary}})
	st.refused(st.conversionBy("root", "m1"), NotFound)
	st.ok(st.conversionBy("u2", "m1"))
	st.raise()
	st.ok(AssignTasks{Assignments: []Assignment{{Task: "u2-m1-t", Node: "n1"}}, At: now})
	st.ok(RemoveMedia{ID: "m1", Owner: "u1", Keep: time.Hour, At: now})
	st.ok(FinishTask{Task: "u2-m1-t", Attempt: 1, Output: content("made"), Media: "made", At: now})
	expectSame(t, "state of the job", st.job("u2-m1").State, Failed)
}

func TestRevokingTheAdminRoleLowersOnlyThatUsersHighPriorities(t *testing.T) {
	st := neighbours(t)
	st.ok(AddGrant{Grant{Owner: "u1", Scope: WholeLibrary}})
	for _, user := range []UserID{"boss", "root"} {
		for item, priority := range map[MediaID]Priority{"blue1": High, "blue2": High, "red": High, "solo": Low} {
			job := st.conversionBy(user, item)
			job.Priority = priority
			st.ok(job)
		}
		st.ok(CancelJob{ID: JobID(user + "-red"), Owner: user, At: now})
	}
	st.ok(AssignTasks{Assignments: []Assignment{{Task: "boss-blue2-t", Node: "n1"}}, At: now})
	st.ok(ChangeUser{User: "boss", Role: new(Member), At: now})
	for user, high := range map[UserID]Priority{"boss": Normal, "root": High} {
		st.ok(RetryJob{ID: JobID(user + "-red"), Owner: user, At: now})
		for item, want := range map[string]Priority{"blue1": high, "blue2": high, "red": high, "solo": Low} {
			id := string(user) + "-" + item
			expectSame(t, "priority of "+id, st.job(id).Priority, want)
		}
	}
}

func TestRevokingEndsWhatDependsOnTheLostRight(t *testing.T) {
	const everything = "invitation job reset session token"
	for _, row := range []struct {
		name string
		cmd  Command
		left string
	}{
		{"nothing changes", ChangeUser{User: "boss", Role: new(Admin), Locked: new(false), At: now}, everything},
		{"signed out everywhere", EndSessions{User: "boss"}, "invitation job reset token"},
		{"a new password", SetPassword{User: "boss", Before: "phc", Password: "new"}, "invitation job token"},
		{"a new password ends tokens", SetPassword{User: "boss", Before: "phc", Password: "new", EndTokens: true}, "invitation job"},
		{"a reset", UsePasswordTicket{Ticket: "reset-boss", Password: "new", At: now}, "invitation job token"},
		{"a reset ends tokens", UsePasswordTicket{Ticket: "reset-boss", Password: "new", EndTokens: true, At: now}, "invitation job"},
		{"a member", ChangeUser{User: "boss", Role: new(Member), At: now}, "job"},
		{"a viewer", ChangeUser{User: "boss", Role: new(Viewer), At: now}, ""},
		{"a child", ChangeUser{User: "boss", Role: new(Child), At: now}, ""},
		{"locked", ChangeUser{User: "boss", Locked: new(true), At: now}, ""},
		{"waiting", ChangeUser{User: "boss", Waiting: new(true), At: now}, ""},
		{"deleted", RemoveUser{User: "boss", Keep: time.Hour, At: now}, ""},
	} {
		st, session := at(t, RevokeLevel), map[UserID]uint64{}
		for _, user := range []UserID{"boss", "root"} {
			session[user] = st.user(user).Session
			st.ok(song(string(user), "song.mp3", "sound").of(user))
			st.ok(st.conversionBy(user, MediaID(user)))
			st.ok(readToken(user, string(user)))
			st.ok(resetTicket(TicketID("reset-"+user), user))
			st.ok(AddTicket{ID: TicketID("by-" + user), Role: Member, By: user, For: time.Hour, At: now})
		}
		st.ok(row.cmd)
		if u := st.user("boss"); !u.Active() {
			st.refused(song("late", "late.mp3", "late").of("boss"), Denied)
		}
		if _, deleted := row.cmd.(RemoveUser); deleted {
			st.ok(RestoreUser{User: "boss"})
		}
		st.ok(ChangeUser{User: "boss", Role: new(Admin), Locked: new(false), Waiting: new(false), At: now}) // this brings nothing back
		for user, want := range map[UserID]string{"boss": row.left, "root": everything} {
			valid := map[string]bool{"session": st.user(user).Session == session[user], "job": !st.job(string(user + "-" + user)).Ended()}
			_, valid["token"] = st.s.View().Token(TokenID(user))
			_, valid["reset"] = st.s.View().Ticket(TicketID("reset-"+user), now)
			_, valid["invitation"] = st.s.View().Ticket(TicketID("by-"+user), now)
			var left []string
			for what, ok := range valid {
				if ok {
					left = append(left, what)
				}
			}
			expectWords(t, row.name+": left to "+string(user), left, want)
		}
	}
}

func TestRevokingFollowsEveryDemotionButNoPromotion(t *testing.T) {
	st, roles := at(t, Level), []Role{Child, Viewer, Member, Admin}
	for i, from := range roles {
		for j, to := range roles {
			st.ok(ChangeUser{User: "u1", Role: &from, At: now})
			st.ok(ChangeUser{User: "u1", Role: &to, At: now})
			what := string(from + " to " + to)
			expectSame(t, what+" ends sessions", st.user("u1").Session == st.index, j < i)
			expectSame(t, what+" changes lists", st.s.View().MediaChanged() == st.index, (from == Child) != (to == Child))
		}
	}
}

// Older nodes would ignore these fields, and keep access that the others have revoked.
func TestRevokingWaitsForAllNodes(t *testing.T) {
	st := at(t, RevokeLevel-1)
	for _, cmd := range []Command{RemoveGrant{At: now}, SetPassword{EndTokens: true}, UsePasswordTicket{EndTokens: true},
		AddJob{Album: "a"}, RetryJob{Album: "a"}, AddToken{Token{Scopes: []TokenScope{TokenApps}}}} {
		st.refused(cmd, Busy)
	}
	st = at(t, JellyfinLevel-1)
	st.refused(deviceLogin("u1", "tv", "d1", ""), Busy)
	st.refused(deviceLogin("u1", "tv", "", "parent"), Busy)
}

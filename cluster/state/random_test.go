package state

import (
	"encoding/json"
	"fmt"
	"math/rand/v2"
	"reflect"
	"slices"
	"strings"
	"time"

	"malla/blobs"
)

// A chance makes values of any type, so that what somebody adds to the state is tried
// too. They are few: what one command makes, another one finds.
type chance struct{ *rand.Rand }

// choices are what values of a type, or the fields of a name, are taken from.
var choices = map[string][]any{
	"Role":       {User{}.Role, Admin, Viewer, Child},
	"JobState":   {Queued, Running, Done, Failed, Canceled},
	"TaskKind":   {Convert, Segment, Audio, Assembly, Sample, Estimate},
	"Cause":      {Cause(""), Errored, Crashed, Lost, Stalled, Moved},
	"Scope":      {WholeLibrary, OneAlbum, OneItem},
	"Priority":   {Low, Normal, High},
	"Order":      {ByName, ByAge, ByTitle, ByArtist},
	"Whose":      {Mine, Shared, All},
	"TokenScope": {TokenScope("")},
	"Signup":     {Signup("")},
	"FolderID":   {Root, FolderID("f1"), FolderID("f2"), FolderID("")},

	"Level":    {Level},
	"Attempt":  {1, 2},
	"Limit":    {2, 100},
	"For":      {time.Hour},
	"KeepJobs": {time.Minute},
	"Password": {"phc"},
	"Place":    {"", "a", "a/b", "a/b/c.mp3"},
	"Path":     {"", "a", "a/b", "x/y.mp3"},
	"Name":     {"a", "b", "a.mp3", "b.mp3", "c.mp4", "Ana"},
	"Stem":     {"", "a"},
	"Ref":      {"m1", "m2", AlbumKey{"u1", "zoe", "blue"}.String()},
	"Album":    {"", AlbumKey{"u1", "zoe", "blue"}.String()},
}

func (c chance) content() Content {
	n := c.IntN(8)
	made := film(n)
	if n%2 == 0 {
		made = content(fmt.Sprint("sound ", n))
		made.Tags = TagsOf(map[string]string{"artist": []string{"Zoe", "Ada; Zoe", "Bob"}[c.IntN(3)], "album": []string{"Blue", "Red", ""}[c.IntN(3)], "title": fmt.Sprint(n)})
	}
	if c.IntN(8) == 0 {
		made.Kind = Sidecar
	}
	return made
}

// fill gives x a value; the name is that of the field.
func (c chance) fill(x reflect.Value, name string) {
	t := x.Type()
	all := choices[t.Name()]
	if all == nil {
		all = choices[name]
	}
	if all != nil {
		if one := reflect.ValueOf(all[c.IntN(len(all))]); one.CanConvert(t) && one.Kind() == t.Kind() {
			x.Set(one.Convert(t))
			return
		}
	}
	switch x.Interface().(type) {
	case time.Time:
		x.Set(reflect.ValueOf(now.Add(time.Duration(c.IntN(200)) * time.Minute)))
		return
	case Content:
		x.Set(reflect.ValueOf(c.content()))
		return
	case blobs.Blob:
		x.Set(reflect.ValueOf(c.content().Blob))
		return
	case blobs.Ref:
		x.Set(reflect.ValueOf(c.content().Blob.Ref))
		return
	case Tags:
		x.Set(reflect.ValueOf(c.content().Tags))
		return
	case json.RawMessage:
		x.Set(reflect.ValueOf(json.RawMessage(`{"crf":3}`)))
		return
	}
	switch x.Kind() {
	case reflect.String:
		x.SetString(fmt.Sprint(strings.ToLower(t.Name()[:1]), 1+c.IntN(5)))
	case reflect.Bool:
		x.SetBool(c.IntN(2) == 0)
	case reflect.Int, reflect.Int8, reflect.Int16, reflect.Int32, reflect.Int64:
		x.SetInt(int64(c.IntN(4)))
	case reflect.Uint, reflect.Uint8, reflect.Uint16, reflect.Uint32, reflect.Uint64:
		x.SetUint(uint64(c.IntN(4)))
	case reflect.Float32, reflect.Float64:
		x.SetFloat(float64(c.IntN(8)) / 2)
	case reflect.Pointer:
		x.Set(reflect.New(t.Elem()))
		c.fill(x.Elem(), name)
	case reflect.Slice:
		x.Set(reflect.MakeSlice(t, c.IntN(3), 3))
		for i := range x.Len() {
			c.fill(x.Index(i), name)
		}
	case reflect.Array:
		for i := range x.Len() {
			c.fill(x.Index(i), name)
		}
	case reflect.Map:
		x.Set(reflect.MakeMap(t))
		k, v := reflect.New(t.Key()).Elem(), reflect.New(t.Elem()).Elem()
		c.fill(k, name)
		c.fill(v, name)
		x.SetMapIndex(k, v)
	case reflect.Struct:
		for i := range t.NumField() {
			if t.Field(i).IsExported() && (c.IntN(6) > 0 || x.Field(i).Kind() == reflect.Interface) { // else it stays zero
				c.fill(x.Field(i), t.Field(i).Name)
			}
		}
		if job, is := x.Addr().Interface().(*Job); is && job.Input.Content == nil { // no stored job lacks it
			job.Input.Content = new(c.content())
		}
	case reflect.Func: // it stays nil
	case reflect.Interface:
		x.Set(reflect.ValueOf(c.any()))
	default:
		panic("no value of " + t.String())
	}
}

// command makes any command; about half of them are those that a mesh has most of, as
// its nodes would make them.
func (c chance) command(v *View) Command {
	switch c.IntN(12) {
	case 0, 1, 2:
		return AddMedia{ID: MediaID(fmt.Sprint("m", 1+c.IntN(9))), Owner: UserID(fmt.Sprint("u", 1+c.IntN(3))), Name: fmt.Sprint(c.IntN(9), ".mp3"), Content: c.content(), Replace: c.IntN(3) == 0, At: now}
	case 3:
		var some []Assignment
		for k := range v.TasksWaiting() {
			some = append(some, Assignment{Task: k.ID, Node: "n1"})
		}
		return AssignTasks{Assignments: some, At: now}
	case 4, 5:
		for k := range v.TasksOn("n1") {
			return FinishTask{Task: k.ID, Attempt: k.Attempt, Output: c.content(), Media: MediaID(fmt.Sprint("o", c.IntN(9))), Usage: Usage{CPU: 3}, At: now.Add(time.Minute)}
		}
	case 6:
		for m := range v.AllMedia() {
			if c.IntN(4) == 0 {
				n := c.IntN(30)
				return AddJob{ID: JobID(fmt.Sprint("j", n)), Owner: m.Owner, Media: m.ID, Format: "webm", Recipe: fmt.Sprint(n % 3), Output: MediaID(fmt.Sprint("o", n)), Tasks: []NewTask{{ID: TaskID(fmt.Sprint("t", n)), Kind: Convert}}, At: now}
			}
		}
	}
	return c.any()
}

func (c chance) any() Command {
	names := slices.Sorted(func(yield func(string) bool) {
		for name := range decoders {
			if !yield(name) {
				return
			}
		}
	})
	for {
		name := names[c.IntN(len(names))]
		kind, _ := decoders[name](json.RawMessage("{}"))
		made := reflect.New(reflect.TypeOf(kind)).Elem()
		c.fill(made, "")
		cmd := made.Interface().(Command)
		if _, err := Encode("", cmd); err == nil {
			return cmd
		}
	}
}

// answers are what a view says to a question of each kind, by the name of the method.
func (c chance) answers(v *View) map[string]string {
	all := map[string]string{}
	of := reflect.ValueOf(v)
	for i := range of.NumMethod() {
		name, method := of.Type().Method(i).Name, of.Method(i)
		if slices.Contains([]string{"Changed", "Snapshot", "Backup", "QueueOf", "FindAlbums", "UploadedChunks", "Draft", "Offline", "MustWait", "AwaitsSync"}, name) {
			continue
		}
		args := make([]reflect.Value, method.Type().NumIn())
		for i := range args {
			args[i] = reflect.New(method.Type().In(i)).Elem()
			c.fill(args[i], "")
		}
		var said []any
		for _, x := range method.Call(args) {
			switch {
			case x.Type().CanSeq() && x.Kind() == reflect.Func:
				for one := range x.Seq() {
					said = append(said, one.Interface())
				}
			case x.Type().Implements(reflect.TypeFor[error]()) && !x.IsNil():
				said = append(said, x.Interface().(error).Error())
			default:
				said = append(said, x.Interface())
			}
		}
		text, err := json.Marshal(said)
		if err != nil { // it has a function
			text = fmt.Appendf(nil, "%+v", said)
		}
		all[name] = string(text)
	}
	return all
}

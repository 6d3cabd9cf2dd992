package browser_test

import (
	"context"
	"fmt"
	"testing"

	"github.com/chromedp/chromedp"
	"github.com/chromedp/chromedp/kb"

	"malla/httpapi"
	"malla/node/e2e"
	"malla/node/nodetest"
)

// plays waits until one element alone plays, or none, and the bar names that item.
func plays(t *testing.T, page context.Context, want string) {
	t.Helper()
	nodetest.Eventually(t, "what plays is "+want, func() error {
		got := eval[string](t, page, `[...document.querySelectorAll('audio, video')].filter((media) => !media.paused).map((media) => media.tagName.toLowerCase() + ' ').join('')
			+ (document.querySelector('#audio-title')?.title ?? 'nothing')`)
		if got != want {
			return fmt.Errorf("it is %q", got)
		}
		return nil
	})
}

// isTrue waits until an expression is true in the page.
func isTrue(t *testing.T, page context.Context, what, expression string) {
	t.Helper()
	nodetest.Eventually(t, what, func() error {
		if !eval[bool](t, page, expression) {
			return fmt.Errorf("not yet: %s", expression)
		}
		return nil
	})
}

// TestPlayingInABrowser plays songs and a film with keys, those of the system too, and
// goes on after a reload.
func TestPlayingInABrowser(t *testing.T) {
	nd, page, ana := signedIn(t)
	do(t, page, "have its modules one by one, to reach into them", chromedp.Navigate(nd.PageURL()+allFiles+"&modules"))
	eval[bool](t, page, listen)
	song := e2e.Generated(t, "song.mp3")
	for i, name := range []string{"3.mp3", "2.mp3", "1.mp3"} { // the newest is on top
		e2e.Upload(t, ana, name, append(song[:len(song):len(song)], make([]byte, i)...))
	}
	e2e.Upload(t, ana, "film.mp4", e2e.Generated(t, "long.mp4"))
	e2e.Upload(t, ana, "old.mkv", e2e.OldFilm(t, 10))
	// The module registers its handlers once more, so that the test can do what the system does.
	do(t, page, "see the songs", visible(in("1.mp3", "play")), visible(in("old.mkv", "play")))
	if _, err := chromedp.Run(page, chromedp.Evaluate[bool](`(async () => {
		window.system = {};
		navigator.mediaSession.setActionHandler = (name, handle) => { system[name] = handle; };
		await import(new URL('player/mediasession.js?again', document.querySelector('script[type=module]').src));
		return true;
	})()`, chromedp.EvalAwaitPromise)); err != nil {
		t.Fatal(err)
	}

	do(t, page, "play a song", click(in("1.mp3", "play")))
	plays(t, page, "audio 1.mp3")
	// What follows is slow: a busy machine may not look for some seconds.
	eval[bool](t, page, `document.querySelectorAll('audio').forEach((media) => { media.defaultPlaybackRate = 0.1; if (media.paused) media.playbackRate = 0.1; }), true`)
	plays(t, page, "audio 2.mp3") // by itself, as on the screen

	// All is slow from here on: it needs time to press a key, too.
	eval[bool](t, page, `document.querySelectorAll('audio').forEach((media) => { media.playbackRate = media.defaultPlaybackRate = 0.1; }), true`)
	do(t, page, "play the first again", click(in("1.mp3", "play")))
	plays(t, page, "audio 1.mp3")
	eval[bool](t, page, `system.nexttrack(), system.nexttrack(), true`)
	plays(t, page, "audio 3.mp3")
	do(t, page, "pause it", chromedp.KeyEvent(" ")) // though a button had the last press
	plays(t, page, "3.mp3")

	do(t, page, "play a film", click(in("film.mp4", "play")))
	plays(t, page, "video film.mp4")
	if title, want := eval[string](t, page, `navigator.mediaSession.metadata.title + ', ' + document.title`),
		"Malla example, Malla – Malla example · malla"; title != want {
		t.Errorf("the system and the title of the page say %q, want %q", title, want)
	}
	do(t, page, "pause", chromedp.KeyEvent(" "))
	plays(t, page, "film.mp4")
	eval[bool](t, page, `system.play(), true`)
	plays(t, page, "video film.mp4")
	eval[bool](t, page, `system.pause(), system.seekto({seekTime: 6}), true`)
	isTrue(t, page, "the film is at that place", `document.querySelector('#video-player').currentTime === 6`)
	do(t, page, "go back five seconds", chromedp.KeyEvent(kb.ArrowLeft))
	isTrue(t, page, "it went back", `document.querySelector('#video-player').currentTime === 1`)
	eval[bool](t, page, `system.seekto({seekTime: 6}), true`)
	isTrue(t, page, "the film is there again", `document.querySelector('#video-player').currentTime === 6`)

	do(t, page, "be quiet, and fill the screen", chromedp.KeyEvent("m"), chromedp.KeyEvent("f"))
	isTrue(t, page, "it does", `document.querySelector('#video-player').muted && document.fullscreenElement !== null && document.querySelector('#stage').clientHeight === innerHeight`)
	do(t, page, "take that back", chromedp.KeyEvent("m"), chromedp.KeyEvent("f"))
	isTrue(t, page, "it did", `!document.querySelector('#video-player').muted && document.fullscreenElement === null`)

	eval[bool](t, page, `history.back(), true`)
	plays(t, page, "3.mp3") // the song that it interrupted
	isAt := func(what string, want func(httpapi.Media) bool) {
		t.Helper()
		nodetest.Eventually(t, what, func() error {
			if item, err := ana.Info(t.Context(), "film.mp4"); err != nil || !want(item) {
				return fmt.Errorf("it is at %v, seen: %v, %v", item.Position, item.Seen, err)
			}
			return nil
		})
	}
	isAt("the mesh knows where it stopped", func(film httpapi.Media) bool { return film.Position >= 6 })
	do(t, page, "see the film closed", hidden("#stage"), click(in("film.mp4", "play")))
	isTrue(t, page, "it goes on where it was", `document.querySelector('#video-player').currentTime >= 6`)
	do(t, page, "begin at the start", click(`#toasts [data-action="toast"]`))
	isTrue(t, page, "it does", `document.querySelector('#video-player').currentTime < 5`)
	eval[bool](t, page, `system.seekto({seekTime: 9.6}), true`)
	isAt("it was seen", func(film httpapi.Media) bool { return film.Seen && film.Position == 0 })
	do(t, page, "close it", click("#video-close"))
	elsewhere := 7.0 // on another device
	if err := ana.SetPosition(t.Context(), "film.mp4", httpapi.Progressed{Seconds: &elsewhere}); err != nil {
		t.Fatal(err)
	}
	do(t, page, "play it again", click(in("film.mp4", "play")))
	isTrue(t, page, "it goes on from there", `document.querySelector('#video-player').currentTime >= 7`)
	do(t, page, "close it again", click("#video-close"))

	do(t, page, "play what browsers do not know", click(in("old.mkv", "play")))
	moves(t, page, "#video-player")
	plays(t, page, "video old.mkv")
	choose(t, page, "captions", "s3")
	isTrue(t, page, "the subtitles are there", `document.querySelector('#video-player').textTracks[0]?.activeCues?.[0]?.text === 'Buenos días'`)
	choose(t, page, "sound", "a2")
	choose(t, page, "quality", "v360")
	isTrue(t, page, "it goes on", `(video => !video.paused && video.readyState > 2 && video.currentTime > 0.3)(document.querySelector('#video-player')) && localStorage.getItem('malla.sound') === 'es'`)
	if _, err := chromedp.Run(page, chromedp.Evaluate[bool](`(async () => {
		const load = (name) => import(new URL(name, document.querySelector('script[type=module]').src));
		const [{failed}, {entries, playingKey, stop}] = await Promise.all(['player/playback.js', 'player/queue.js'].map(load));
		const entry = entries.value.find(({key}) => key === playingKey.value);
		stop();
		failed.emit(entry, 'format', true);
		return true;
	})()`, chromedp.EvalAwaitPromise)); err != nil {
		t.Fatal(err)
	}
	do(t, page, "convert what nothing plays", click("#unplayable-convert"), visible("#convert-dialog"))
	eval[bool](t, page, `history.back(), true`)
	do(t, page, "go back from the dialog", hidden("#convert-dialog"))
	noComplaints(t, page)

	eval[bool](t, page, `document.querySelectorAll('audio').forEach((media) => { media.playbackRate = media.defaultPlaybackRate = 1; }), true`)
	do(t, page, "order the queue", click(in("1.mp3", "play")), click("#playlist-toggle"), click(`#tracks [data-track="3.mp3"] [data-action="move"]`), chromedp.KeyEvent(kb.ArrowUp))
	isTrue(t, page, "the third is the second", `[...document.querySelectorAll('#tracks [data-track]')].map((row) => row.dataset.track).join() === '1.mp3,3.mp3,2.mp3'`)
	// The first ends a moment after the next has begun.
	isTrue(t, page, "it comes after the first, and is paused", `document.querySelector('#audio-title').title === '3.mp3' && [...document.querySelectorAll('audio')].some((media) => !media.paused && media.currentTime > 0.5 && media.currentTime < 2) && (system.pause(), true)`)
	do(t, page, "keep the queue", click("#playlist-save"), chromedp.SendKeys(chromedp.CSS("#sheet-name"), "Evening"), click(confirm), hidden("#sheet"))
	if lists, err := ana.Playlists(t.Context()); err != nil || len(lists) != 1 || lists[0].Name != "Evening" || lists[0].Count != 3 {
		t.Errorf("playlists: %+v, %v, want length 1 and lists[0].Name \"Evening\" and lists[0].Count 3", lists, err)
	}
	do(t, page, "load the page anew", chromedp.Reload(), visible("#audio-bar"))
	plays(t, page, "3.mp3")
	isTrue(t, page, "it is where it was", `document.querySelector('#audio-player').currentTime > 0.5`)
	do(t, page, "go on", click("#audio-play"))
	plays(t, page, "audio 2.mp3")
}

// tryQueue tries what the queue says, and what stands beside it.
func tryQueue(t *testing.T, page context.Context) {
	for _, test := range []struct{ name, script, want string }{
		{"songs play in the order of the screen, films between them do not", `q.play([a, film, b, c], 2); return now();`, "a [b] c"},
		{"what plays already is paused", `q.play([a, b], 0); q.play([a, b], 0); return now() + q.paused.value;`, "[a] btrue"},
		{"of a long list comes what was not fetched yet, once something is heard and the end is near", `
			const heard = async () => { document.dispatchEvent(new Event('playing')); await new Promise((done) => setTimeout(done)); };
			q.play([a, b], 1, async () => [a, b, film, c, d]);
			const first = now();
			q.play([a, b], 0, async () => [a, b, e]);
			q.play([c], 0);
			await heard();
			const other = now();
			q.play([a, b], 1, async () => [a, b, film, c, d]);
			await heard();
			const near = now();
			q.play(Array(30).fill(a), 5, async () => [c]);
			await heard();
			const far = q.entries.value.length;
			q.start(q.entries.value[25].key);
			await heard();
			return [first, other, near, far, q.entries.value.length].join();`, "a [b],[c],a [b] c d,30,31"},
		{"an album plays though its first song does already", `q.play([c, a], 1); q.begin([a, b], 0); return now() + q.paused.value;`, "[a] bfalse"},
		{"next comes behind what plays, others at the end", `q.play([a, b], 0); q.enqueue([film]); q.playNext([c, c]); return now();`, "[a] c c b film"},
		{"an empty queue begins with what is added", `q.enqueue([b, c]); return now() + q.paused.value;`, "[b] cfalse"},
		{"when what plays is taken out, the next one plays", `q.play([a, b, c], 1); q.remove(q.playingKey.value); return now();`, "a [c]"},
		{"what is deleted goes everywhere", `q.play([a, b], 0); q.enqueue([b, c]); q.gone('b'); return now();`, "[a] c"},
		{"shuffled and back it is as it was", `q.play([a, b, c, d, e], 2); q.toggleShuffle(); const first = now().startsWith('[c] '); q.toggleShuffle(); return now() + first;`, "a b [c] d etrue"},
		{"after a film the songs are there again", `q.play([a, b], 1); q.play([film], 0); const film1 = now(); q.stop(); return film1 + ', ' + now() + q.paused.value;`, "[film], a [b]true"},
		{"songs that are added during a film wait for its end", `q.play([a, b], 0); q.play([film], 0); q.enqueue([c]); q.playNext([d]); const film1 = now(); q.stop(); return film1 + ', ' + now();`, "[film], [a] d b c"},
		{"they do so where none played before", `q.play([film], 0); q.enqueue([a, b]); q.stop(); return now() + q.paused.value;`, "[a] btrue"},
		{"the first follows the last only for who wants that", `q.play([a, b], 1); const first = q.following.value; q.nextRepeat(); return first + q.following.value.item.id;`, "undefineda"},
		{"what somebody chose to repeat stays",
			`localStorage.setItem('malla.repeat', 'list'); return (await import('/assets/js/player/queue.js?chosen')).repeat.value;`, "list"},
		{"a book ends though songs repeat, unless that is asked for while it plays", `
			const book = {...a, audiobook: true};
			q.play([b], 0);
			q.nextRepeat();
			q.play([book], 0);
			const first = q.following.value;
			q.nextRepeat();
			const again = q.following.value.item.id;
			q.play([b], 0);
			return [first, again, q.repeat.value].join();`, ",a,list"},
		{"a song is as loud as others, and no louder than its peak allows", `
			const {factorOf} = await import('/assets/js/player/loudness.js');
			return [
				{replaygain_track_gain: '-6.02 dB', replaygain_album_gain: '+1 dB'}, {REPLAYGAIN_TRACK_GAIN: '+12.04 dB', replaygain_track_peak: '0.5'},
				{r128_track_gain: '-2821'}, {replaygain_album_gain: '-20 dB'}, {},
			].map((tags) => factorOf({tags}, 'track').toFixed(2)).join(' ');`, "0.50 2.00 0.50 0.10 1.00"},
		{"nothing follows what is to be the last", `q.play([a, b], 0); q.endsHere.value = true; return String(q.following.value);`, "undefined"},
		{"another tab that begins stops this one", `
			const {begin, paused} = await import('/assets/js/player/queue.js');
			await import('/assets/js/player/tabsync.js');
			begin([a], 0);
			const other = new BroadcastChannel('malla.playing');
			other.postMessage(performance.timeOrigin + performance.now() + 1);
			while (!paused.value) await new Promise((done) => setTimeout(done, 5));
			other.close();
			return 'paused';`, "paused"},
		{"a song goes on after a long time without a network", `
			const {recovery} = await import('/assets/js/player/recover.js');
			const later = window.setTimeout;
			window.setTimeout = (act, ms, ...more) => later(act, Math.min(ms, 1), ...more); // 90 seconds in a moment
			const audio = document.createElement('audio');
			audio.src = '/assets/logo.svg';
			let asked = 0, from;
			const why = await recovery(audio, (url, seconds) => { from = seconds; })(async () => { if ((asked += 1) < 50) throw Object.assign(new Error('away'), {status: 0}); return '/assets/logo.svg'; }, () => true, () => 70);
			window.setTimeout = later;
			return [why, asked, from].join();`, ",50,70"},
		{"a seek while a file loads replaces the position at which it was opened", `
			const {sourceOf} = await import('/assets/js/player/source.js');
			const silence = new Uint8Array(44 + 80 * 8000).fill(128, 44); // 80 seconds of WAV
			silence.set([...'RIFF\x24\xc4\x09\0WAVEfmt \x10\0\0\0\x01\0\x01\0\x40\x1f\0\0\x40\x1f\0\0\x01\0\x08\0data\0\xc4\x09\0'].map((one) => one.charCodeAt(0)));
			const url = URL.createObjectURL(new Blob([silence], {type: 'audio/wav'}));
			const audio = document.createElement('audio');
			const source = sourceOf(audio, {}, {plays: () => true, file: async () => url, playlist: null});
			const loaded = () => new Promise((done, fail) => { audio.onloadedmetadata = () => done(audio.currentTime); audio.onerror = () => fail(new Error(audio.error.message)); });
			const seen = [];
			await source.open({}, 70, {});
			seen.push(source.place(), await loaded());
			for (const to of [20, 0]) {
				await source.open({}, 70, {});
				source.seek(to);
				seen.push(source.place(), await loaded());
			}
			const opening = source.open({}, 70, {}); // its URL is not known yet
			source.seek(30);
			await opening;
			seen.push(source.place(), await loaded());
			source.close();
			return seen.join();`, "70,70,20,20,0,0,30,30"},
		{"scrub pictures are where the file says", `
			const {picturesOf} = await import(new URL('player/seek.js', document.querySelector('script[type=module]').src));
			const [one, two] = picturesOf('WEBVTT\n\n00:00.000 --> 00:10.000\nthumbs/0?v=1#xywh=0,0,160,90\n\n1:00:10.500 --> 1:00:20.000\nthumbs/0?v=1#xywh=160,90,160,90\n', '/media/x/thumbs.vtt?v=1');
			return one.to + ' ' + two.from + ' ' + two.x + ' ' + two.page;`, "10 3610.5 160 /media/x/thumbs/0?v=1"},
		{"a stream tells what can be chosen of a film", `
			const {readOffer} = await import('/assets/js/player/masterplaylist.js');
			const {qualities, height, sounds, captions, hasChapters} = readOffer([
				'#EXTM3U',
				'#EXT-X-SESSION-DATA:DATA-ID="malla.burn.5",VALUE="fre"',
				'#EXT-X-SESSION-DATA:DATA-ID="malla.chapters",VALUE="3"',
				'#EXT-X-MEDIA:TYPE=AUDIO,GROUP-ID="sound",NAME="eng 1",LANGUAGE="eng",DEFAULT=NO,URI="a1.m3u8?s=a,b"',
				'#EXT-X-MEDIA:TYPE=AUDIO,GROUP-ID="sound",NAME="Commentary",DEFAULT=YES,URI="a2.m3u8?s=a,b"',
				'#EXT-X-MEDIA:TYPE=SUBTITLES,GROUP-ID="text",NAME="spa 3",LANGUAGE="spa",DEFAULT=NO,URI="s3.m3u8"',
				'#EXT-X-STREAM-INF:BANDWIDTH=2,RESOLUTION=1280x534,CODECS="avc1.64001f,mp4a.40.2"', 'v720s5.m3u8?burn=5',
				'#EXT-X-STREAM-INF:BANDWIDTH=3,RESOLUTION=1920x800', 'copy.m3u8', ''].join('\n'));
			const names = (tracks) => tracks.map(({name, language, isPicture}) => name + language + (isPicture ? '!' : '')).join(' ');
			return [qualities.join(' '), height, names(sounds), names(captions), sounds.map(({title}) => title).join("-"), hasChapters].join();`, "copy v720,800,a2 a1en,s3es 5fr!,Commentary-,true"},
		{"chapters are read", `
			const {cuesOf} = await import('/assets/js/player/vtt.js');
			return cuesOf('WEBVTT\n\n1\n00:00.000 --> 01:10.500\nTom &amp; Jerry &lt;1&gt;\n\n01:10.500 --> 1:00:20.000\nThe end').map(({from, to, text}) => from + '-' + to + ' ' + text).join();`, "0-70.5 Tom & Jerry <1>,70.5-3620 The end"},
		{"a refusal is told in the language of the page", `
			const {setLanguage} = await import('/assets/js/i18n.js');
			const {problemText} = await import('/assets/js/problem.js');
			const told = async (language) => {
				await setLanguage(language);
				return ['busy', 'invalid'].map((kind) => problemText(400, {type: 'urn:malla:problem:' + kind, detail: 'size: too much'})).join(' ');
			};
			return await told('es') + ' ' + await told('en');`, "El servidor está ocupado. Inténtalo de nuevo en un momento. (size: too much) Solicitud no válida. (size: too much) size: too much size: too much"},
		{"what of a folder cannot be read is told, and the rest is found", `
			const {filesOf} = await import('/assets/js/uploads/localfiles.js');
			const file = (name, isThere = true) => ({isFile: true, name, fullPath: '/' + name, file: (done, fail) => (isThere ? done(new File([], name)) : fail(new Error()))});
			const folder = (name, ...parts) => ({name, fullPath: '/' + name, createReader: () => ({readEntries: (done, fail) => (parts.length ? done(parts.shift()) : fail(new Error()))})});
			const missed = [];
			const found = [];
			const dropped = folder('songs', [file('1'), file('2', false), folder('closed'), file('3')], [file('4')], []);
			for await (const part of filesOf([{webkitGetAsEntry: () => dropped}], (name) => missed.push(name))) found.push(...part.map(({path}) => path));
			return found + ' ' + missed;`, "songs/1,songs/3,songs/4 songs/2,songs/closed"},
		{"a late answer leaves the next dialog alone, and its failure is told", `
			const {openSheet} = await import('/assets/js/ui/dialog.js');
			const dialog = document.querySelector('#sheet');
			let fail;
			openSheet({title: 'Delete', confirm: 'Delete', run: () => new Promise((_, failed) => { fail = failed; }), children: ''});
			document.querySelector('#sheet-submit').click();
			dialog.close();
			openSheet({title: 'Edit', children: ''});
			fail(new Error('too slow'));
			await new Promise((done) => setTimeout(done));
			const seen = [dialog.open, dialog.textContent.includes('too slow'), document.querySelector('#toasts p')?.textContent];
			dialog.close();
			return seen.join();`, "true,false,too slow"},
		{"what was too much for a minute is asked for again, what takes longer is told", `
			const {call} = await import('/assets/js/api.js');
			const real = window.fetch;
			const waits = ['0.01', '0.01', null, '900'];
			window.fetch = async (path, ...more) => {
				if (path !== '/media/x') return real(path, ...more);
				const wait = waits.shift();
				return wait ? new Response('', {status: 429, headers: {'Retry-After': wait}}) : Response.json({id: 'x'});
			};
			const one = await call('/media/x', {method: 'DELETE'});
			const other = await call('/media/x', {method: 'DELETE'}).catch(({status}) => status);
			window.fetch = real;
			return [one.id, other, waits.length].join();`, "x,429,0"},
		{"a tab that comes later hears what it has missed, and the last mesh event", `
			const {serve} = await import('/assets/js/stream.js');
			const real = window.fetch;
			const {readable, writable} = new TransformStream();
			window.fetch = async () => new Response(readable);
			const until = async (is) => { while (!is()) await new Promise((done) => setTimeout(done, 10)); };
			const tab = (from) => {
				const heard = [];
				const {port1, port2} = new MessageChannel();
				serve(port1);
				port2.onmessage = ({data}) => heard.push((data.state ?? '') + (data.heard?.map((one) => one.data).join('') ?? '') || 'reset');
				port2.postMessage({url: location.origin + '/events', who: 'ana', token: '', from});
				return heard;
			};
			const first = tab(5);
			const out = writable.getWriter();
			out.write(new TextEncoder().encode('retry: 1\n\nid: 5\nevent: ready\ndata: {}\n\nevent: mesh\ndata: m\n\nevent: job\ndata: a\n\nid: 7\nevent: job\ndata: b\n\nid: 8\nevent: media\ndata: c\n\n'));
			await until(() => first.length === 2);
			const all = [first, tab(5), tab(7), tab(3)];
			await until(() => all.every((heard) => heard.length === 2));
			window.fetch = real;
			return all.map(String).join(' ');`, "live,mabc livem,abc livem,c livem,reset"},
		{"a browser without shared workers has a stream in each tab", `
			const {follow} = await import('/assets/js/live.js');
			const real = [window.fetch, window.SharedWorker];
			const {readable, writable} = new TransformStream();
			Object.assign(window, {fetch: async () => new Response(readable), SharedWorker: undefined});
			const heard = [];
			const live = follow(['job'], {everybody: true});
			live.resync.on(() => heard.push('all'));
			live.event.on((name, data) => heard.push(name + data.progress));
			writable.getWriter().write(new TextEncoder().encode('id: 5\nevent: ready\ndata: {}\n\nevent: job\ndata: {"progress": 7}\n\nevent: stats\ndata: {}\n\n'));
			while (heard.length < 2) await new Promise((done) => setTimeout(done, 10));
			live.stop();
			Object.assign(window, {fetch: real[0], SharedWorker: real[1]});
			return heard.join();`, "all,job7"},
	} {
		t.Run(test.name, func(t *testing.T) {
			got, err := chromedp.Run(page, chromedp.Evaluate[string](fmt.Sprintf(`(async () => {
				localStorage.clear();
				const q = await import('/assets/js/player/queue.js?%s');
				const [a, b, c, d, e] = ['a', 'b', 'c', 'd', 'e'].map((id) => ({id, name: id, kind: 'audio'}));
				const film = {id: 'film', name: 'film', kind: 'video'};
				const now = () => q.entries.value.map(({key, item}) => (key === q.playingKey.value ? '[' + item.id + ']' : item.id)).join(' ');
				%s
			})()`, t.Name(), test.script), chromedp.EvalAwaitPromise))
			if err != nil || got != test.want {
				t.Errorf("%q, %v; want %q", got, err, test.want)
			}
		})
	}
}

package browser_test

import (
	"context"
	"testing"

	"github.com/chromedp/chromedp"
)

// tryListEvents changes the library's lists and the job list while the answer to a request is on its way.
func tryListEvents(t *testing.T, page context.Context) {
	for _, test := range []struct{ name, script, want string }{
		{"a play does not bring back the song that was at its place in a playlist", `
			const list = show(() => lists.usePlaylist('p'));
			await answer(list, {entries: [{id: '1', item: song('noon')}]});
			list.load();
			lists.become('noon', {plays: 1});
			await answer(list, {entries: [{id: '1', item: song('dusk')}, {id: '2', item: song('noon')}]});
			return list.records().map(({item}) => item.name + ':' + (item.plays ?? 0)).join(' ');`, "dusk:0 noon:1"},
		{"a favourite does not bring back an old shelf", `
			const list = show(lists.useHome);
			await answer(list, {shelves: [{name: 'new', cards: [{media: song('noon')}]}]});
			list.load();
			lists.become('noon', {favourite_at: 'now'});
			await answer(list, {shelves: [{name: 'new', cards: [{media: song('dusk')}, {media: song('noon')}]}]});
			return list.records()[0].cards.map(({media}) => media.name + ':' + (media.favourite_at ?? '')).join(' ');`, "dusk: noon:now"},
		{"an event about an item keeps the user's own data", `
			const list = show(() => lists.useMedia({kind: 'audio'}));
			lists.applyMediaEvent({...song('noon'), title: 'Noonday'});
			await until(() => list.of('noon'));
			await answer(list, {media: [{...song('noon'), position: 7, rating: 80}]});
			const {title, position, rating} = list.of('noon').value;
			return [title, position, rating].join();`, "Noonday,7,80"},
		{"a place in the queue does not bring back a job that has ended", `
			jobs.become([job('a', '10Z', 'pending')]);
			jobs.load();
			applyQueueEvent({positions: {a: 2}});
			await answer(jobs, {jobs: [job('a', '10Z', 'completed')]});
			return jobs.of('a').value.status;`, "completed"},
		{"jobs are ordered by time, however many digits it has, and then as they arrived", `
			jobs.become([]);
			['10Z', '10.1Z', '10.12Z', '10.123Z', '10.123Z', '11Z'].forEach((time, n) => jobs.put(job(String(n), time, 'completed')));
			return ordered.value.join(' ');`, "5 4 3 2 1 0"},
	} {
		t.Run(test.name, func(t *testing.T) {
			script := `(async () => {` + listEventsRig + `try {` + test.script + `} finally { render(null, box); window.fetch = send; } })()`
			if got, err := chromedp.Run(page, chromedp.Evaluate[string](script, chromedp.EvalAwaitPromise)); err != nil || got != test.want {
				t.Errorf("got %q, %v, want %q", got, err, test.want)
			}
		})
	}
}

// listEventsRig holds all requests for lists until a script answers them.
const listEventsRig = `
	const lists = await import('/assets/js/library/lists.js');
	const {jobs, applyQueueEvent} = await import('/assets/js/conversions/jobs.js');
	const {ordered} = await import('/assets/js/conversions/joborder.js');
	const {h, render} = await import('/assets/vendor/preact/preact.js');
	const song = (name) => ({id: name, name, kind: 'audio', tags: {}});
	const job = (id, seconds, status) => ({job_id: id, status, created_at: '2027-01-01T00:00:' + seconds});
	const until = async (holds) => { while (!holds()) await new Promise(requestAnimationFrame); };
	const send = window.fetch, asked = [], box = document.createElement('div');
	window.fetch = (url, how) => (/^\/(playlists|home|media|jobs)\b/.test(url) ? new Promise((done) => asked.push(done)) : send(url, how));
	const answer = async (list, body) => {
		await until(() => asked.length);
		list.ready.value = false;
		for (const done of asked.splice(0)) done(Response.json(body));
		await until(() => list.ready.value || list.failure.value);
	};
	const show = (use) => {
		let list;
		render(h(() => { list = use(); }), box);
		return list;
	};
`

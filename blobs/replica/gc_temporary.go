package replica

import (
	"context"
	"time"

	"malla/blobs"
)

const (
	// tempUnusedFor is the age at which a temporary chunk may be deleted. By then its upload has listed it.
	tempUnusedFor = time.Minute
	// tempRoundEvery is the time between rounds while this disk has unreferenced temporary chunks.
	tempRoundEvery = 30 * time.Second
)

// tempOrphans are the unreferenced chunks on this disk that only temporary uploads have stored.
type tempOrphans struct {
	some     bool
	unwanted map[blobs.Ref]bool // in the last round, no upload on a live node needed them
	unused   time.Time          // their last use was before this
}

// collectTemporary deletes such chunks early; otherwise converting a large folder would fill the disks.
// One round asks whether an upload needs them, and the next deletes them if its newer state has no
// record of them either.
func (p *repair) collectTemporary(ctx context.Context, m members, newest bool) {
	before := p.temporary
	p.temporary = tempOrphans{unwanted: map[blobs.Ref]bool{}, unused: time.Now().Add(-tempUnusedFor)}
	held := p.heldHere()
	var ripe, idle []agedRef
	for _, u := range p.collectable(time.Now(), grace{unused: -1}) {
		if !p.r.cfg.Local.IsTemporary(u.ref) {
			continue
		}
		switch p.temporary.some = true; {
		case held[u.ref]:
		case newest && before.unwanted[u.ref]:
			ripe = append(ripe, u)
		case u.used.Before(p.temporary.unused):
			idle = append(idle, u)
		}
	}
	p.remove(ctx, ripe, before.unused)
	for _, u := range p.unwanted(ctx, m, idle) {
		p.temporary.unwanted[u.ref] = true
	}
}

// byUpload groups chunks by the upload name under which to ask about them. An offer says which are temporary,
// because the other node may fetch them before its next round finds that out.
func (p *repair) byUpload(q query, refs []blobs.Ref) map[string][]blobs.Ref {
	overrides := p.r.overrides.all()
	if q != queryOffer || len(overrides) == 0 {
		return map[string][]blobs.Ref{"": refs}
	}
	all := map[string][]blobs.Ref{}
	for _, ref := range refs {
		upload := ""
		if overrides[ref].Temporary {
			upload = blobs.TempUpload
		}
		all[upload] = append(all[upload], ref)
	}
	return all
}

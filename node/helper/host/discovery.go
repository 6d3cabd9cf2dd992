package host

import (
	"context"
	"crypto/ed25519"
	"net/netip"
	"time"

	"golang.org/x/time/rate"

	"malla/blobs/retry"
	"malla/node/helper/wire"
)

// answerCalls tells helpers on the local network where this node is, if they have lost the mesh.
func (h *Host) answerCalls(ctx context.Context) {
	const listenFor = 20 * time.Second // then it looks at the machine's networks again
	if h.cfg.LocalNetwork == nil || h.cfg.Port == 0 {
		return
	}
	answers := rate.Sometimes{Interval: time.Second}
	for ctx.Err() == nil {
		round, cancel := context.WithTimeout(ctx, listenFor)
		if key := h.knownKey(); key != nil && (h.cfg.Invitation != nil || h.cfg.State.View().CountHelpers() > 0) {
			mesh := key.Public().(ed25519.PublicKey)
			err := h.cfg.LocalNetwork.Listen(round, func(_ netip.Addr, text string) {
				if text == wire.Call(mesh) {
					answers.Do(func() { h.cfg.LocalNetwork.Call(func(netip.Addr) string { return wire.Answer(mesh, h.cfg.Port) }) })
				}
			})
			if err != nil && round.Err() == nil {
				h.log.Debug("cannot listen for convert-only nodes on the local network", "err", err)
			}
		}
		retry.Sleep(round, listenFor)
		cancel()
	}
}

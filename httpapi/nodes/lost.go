package nodes

import (
	"malla/cluster/state"
	"malla/httpapi/api"
	"malla/node/library"
)

// maxLostFiles is the maximum number of files in a response.
const maxLostFiles = 10000

// countLost returns the number and total size of lost files.
func countLost(view *state.View) (count int, bytes int64) {
	for m := range view.LostMedia() {
		count++
		bytes += m.Content.Blob.Size
	}
	return count, bytes
}

// listLost lists the lost files of all users.
func (c call) listLost() error {
	list := api.LostFiles{Files: []api.LostFile{}}
	list.Total, list.Bytes = countLost(c.View())
	for m := range library.Lost(c.View(), "") {
		if len(list.Files) == maxLostFiles {
			break
		}
		owner, _ := c.View().User(m.Owner)
		list.Files = append(list.Files, api.LostFile{
			ID:     string(m.ID),
			Name:   m.Name,
			Owner:  owner.Name,
			Size:   m.Content.Blob.Size,
			SHA256: m.Content.Blob.SHA256.String(),
			LostAt: api.WireTime(c.View().LostSince(m)),
		})
	}
	return c.SendJSON(list)
}

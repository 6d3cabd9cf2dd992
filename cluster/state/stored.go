package state

// External reports whether the file depends on a served folder, because nobody has uploaded it. The
// folder's copies make no difference: they may not exist yet, and they follow the folder's settings.
func (m *Media) External() bool { return !m.storedInMesh() }

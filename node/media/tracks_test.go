package media

import "testing"

func TestTitlesOfOtherTracks(t *testing.T) {
	for _, title := range []string{"Audio Description", "English AD", "Audiodeskription", "Hörfilmfassung",
		"Audiodescription (VF)", "Audiodescrizione", "Descriptive Audio", "Тифлокомментарий",
		"Commentary by the director", "Audiokommentar mit Ana", "Commentaire audio", "Comentario del director", "Comentários",
		"Commento del regista", "Komentarz reżysera", "Комментарии", "音声解説", "Isolated Score"} {
		if !(Stream{Type: "audio", Title: title}).IsExtra() {
			t.Errorf("%s is taken for the film's own track", title)
		}
	}
	for _, title := range []string{"", "English", "Surround 5.1", "Stereo", "Original", "Recommended", "Doblaje latino",
		"Deutsch DTS-HD", "Moment", "Adagio", "Canadian French", "Lektor PL", "Madrid"} {
		if (Stream{Type: "audio", Title: title}).IsExtra() {
			t.Errorf("%s is taken for an extra", title)
		}
	}
}

package browser_test

import (
	"context"
	"fmt"
	"net/http"
	"strings"
	"testing"

	"github.com/chromedp/chromedp"

	"malla/node/nodetest"
	"malla/node/nodetest/simnet"
)

// addsAnApp makes a password on the page of settings, and writes a file with what the page says.
func addsAnApp(t *testing.T, page context.Context) {
	t.Helper()
	do(t, page, "add an app that may change files", click("#app-add"), chromedp.SendKeys(chromedp.CSS("#sheet-name"), "laptop"), click(`#sheet [name="files"]`), click(`#sheet [name="no_trash"]`), click(confirm), visible("#app-webdav"))
	if got := eval[string](t, page, `document.querySelector('[data-app="laptop"]').textContent`); !strings.Contains(got, "skips the trash") {
		t.Errorf("the app is listed as %q, want it to skip the trash", got)
	}
	value := func(id string) string {
		return eval[string](t, page, fmt.Sprintf(`document.getElementById(%q).value`, id))
	}
	req, err := http.NewRequestWithContext(t.Context(), http.MethodPut, value("app-webdav")+"empty.txt", http.NoBody)
	if err != nil {
		t.Fatal(err)
	}
	req.SetBasicAuth(value("app-user"), value("app-password"))
	res, err := simnet.Client(t).Do(req)
	if err != nil {
		t.Fatal(err)
	}
	if text := nodetest.Read(t, res.Body); res.StatusCode != http.StatusCreated {
		t.Errorf("a file is written: %s: %s", res.Status, text)
	}
}

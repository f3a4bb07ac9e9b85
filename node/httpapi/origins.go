package httpapi

import (
	"net/http"
	"slices"
)

// preflightSeconds is how long a browser may cache the response to a preflight request.
const preflightSeconds = "600"

// allowOrigins implements CORS for the listed origins. It runs before authentication, because a
// preflight request has no credentials and a page must be able to read a 401. It never allows
// ambient credentials, so a page cannot use the browser's client certificate to read.
func allowOrigins(origins []string, next http.Handler) http.Handler {
	return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		h, origin := w.Header(), r.Header.Get("Origin")
		if len(origins) > 0 {
			h.Add("Vary", "Origin")
		}
		allowed := slices.Contains(origins, origin)
		if allowed {
			h.Set("Access-Control-Allow-Origin", origin)
			h.Set("Access-Control-Expose-Headers", "Retry-After")
		}
		switch {
		case r.Method != http.MethodOptions || r.Header.Get("Access-Control-Request-Method") == "":
			next.ServeHTTP(w, r)
		case !allowed:
			refuseOrigin(w)
		default:
			h.Set("Access-Control-Allow-Methods", "GET, POST")
			h.Set("Access-Control-Allow-Headers", "Accept, Authorization, Content-Type, Last-Event-ID")
			h.Set("Access-Control-Allow-Private-Network", "true")
			h.Set("Access-Control-Max-Age", preflightSeconds)
			w.WriteHeader(http.StatusNoContent)
		}
	})
}

// protect refuses a POST from a web page of any other origin. Browsers send some of those without a
// preflight request, and a node may trust every client on its own machine.
func protect(origins []string, next http.Handler) http.Handler {
	protection := http.NewCrossOriginProtection()
	return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if !slices.Contains(origins, r.Header.Get("Origin")) && protection.Check(r) != nil {
			refuseOrigin(w)
			return
		}
		next.ServeHTTP(w, r)
	})
}

func refuseOrigin(w http.ResponseWriter) {
	writeError(w, refuse(http.StatusForbidden, "42501",
		"this node does not allow requests from the page's origin",
		"Add it to origins under [listen] in weir.toml, or pass --origin to weir dev or weir light."))
}

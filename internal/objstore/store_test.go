package objstore

import (
	"cmp"
	"crypto/md5"
	"encoding/base64"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"maps"
	"net"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"
	"testing/iotest"
	"testing/synctest"
	"time"
)

// The behaviour that both stores share is tested in lake/export, which starts an S3 server.

type variables = map[string]string

// network is a transport without sockets. It records all hosts, and refuses those without handlers.
type network struct {
	handlers map[string]http.HandlerFunc
	hosts    []string
}

func (n *network) RoundTrip(r *http.Request) (*http.Response, error) {
	if !slices.Contains(n.hosts, r.URL.Host) {
		n.hosts = append(n.hosts, r.URL.Host)
	}
	handler := n.handlers[r.URL.Host]
	if handler == nil {
		return nil, &net.OpError{Op: "dial", Err: errors.New("connection refused")}
	}
	w := httptest.NewRecorder()
	handler(w, r)
	res := w.Result()
	if res.Header.Get("Break-Off") != "" {
		res.Body = io.NopCloser(io.MultiReader(res.Body, iotest.ErrReader(io.ErrUnexpectedEOF)))
	}
	return res, nil
}

func (n *network) open(t *testing.T, location string, env variables) Store {
	t.Helper()
	all := variables{"AWS_ENDPOINT_URL": "https://s3.test"}
	maps.Copy(all, env)
	s, err := openS3(location, environment{func(name string) string { return all[name] }, n})
	if err != nil {
		t.Fatal(err)
	}
	return s
}

func serving(s3 http.HandlerFunc) *network {
	return &network{handlers: map[string]http.HandlerFunc{"s3.test": s3}}
}

func mockS3(t *testing.T, s3 http.HandlerFunc) Store { return serving(s3).open(t, "s3://b/p", nil) }

func refuse(w http.ResponseWriter, status int, code string) {
	w.WriteHeader(status)
	fmt.Fprintf(w, "<Error><Code>%s</Code></Error>", code)
}

func TestS3HasNoDefaultEndpoints(t *testing.T) {
	for want, env := range map[string]variables{
		"set AWS_ENDPOINT_URL ":    nil,
		"set AWS_ENDPOINT_URL_STS": {"AWS_ENDPOINT_URL": "http://a", "AWS_WEB_IDENTITY_TOKEN_FILE": "f"},
	} {
		_, err := openS3("s3://b/p", environment{func(s string) string { return env[s] }, &network{}})
		if err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%s: %v", want, err)
		}
	}
}

func TestS3ContactsOnlyItsEndpoint(t *testing.T) {
	profiles := filepath.Join(t.TempDir(), "config")
	write(t, profiles, "[profile role]\nrole_arn = r\ncredential_source = Ec2InstanceMetadata\n"+
		"[profile sso]\nsso_start_url = https://sso.test\n[profile empty]\n")
	profile := func(name string) variables {
		return variables{
			"AWS_PROFILE": name, "AWS_CONFIG_FILE": profiles, "AWS_SHARED_CREDENTIALS_FILE": os.DevNull,
		}
	}
	for _, env := range []variables{
		nil,
		{"AWS_ACCESS_KEY_ID": "without a secret"},
		{"AWS_ACCESS_KEY_ID": "k", "AWS_SECRET_ACCESS_KEY": "s"},
		{"AWS_CONTAINER_CREDENTIALS_RELATIVE_URI": "/credentials"},
		{"AWS_EC2_METADATA_SERVICE_ENDPOINT": "http://source.test", "AWS_EC2_METADATA_DISABLED": "true"},
		profile("role"), profile("sso"), profile("empty"), profile("absent"),
	} {
		// The SDK derives other hosts from some names of buckets.
		for _, name := range []string{
			"b", "b--use1-az4--x-s3", "arn:aws:s3:us-east-1:123456789012:accesspoint:a",
		} {
			n := serving(func(w http.ResponseWriter, r *http.Request) {
				http.Redirect(w, r, "https://elsewhere.test/", http.StatusTemporaryRedirect)
			})
			_, err := n.open(t, "s3://"+name, env).Get(t.Context(), "a", 1)
			if hosts := strings.Join(n.hosts, " "); err == nil || cmp.Or(hosts, "s3.test") != "s3.test" ||
				name == "b" && (hosts == "") != (env["AWS_PROFILE"] != "") {
				t.Errorf("%v, %s: contacted %q: %v", env, name, hosts, err)
			}
		}
	}
}

func write(t *testing.T, file, text string) {
	if err := os.WriteFile(file, []byte(text), 0o600); err != nil {
		t.Fatal(err)
	}
}

func TestS3RenewsCredentials(t *testing.T) {
	dir := t.TempDir()
	token, keys, output := dir+"/token", dir+"/keys", dir+"/output"
	write(t, dir+"/config", "[profile p]\ncredential_process = cat "+output)
	for name, env := range map[string]variables{
		"file": {"AWS_SHARED_CREDENTIALS_FILE": keys, "AWS_CONFIG_FILE": os.DevNull},
		"process": {
			"AWS_PROFILE": "p", "AWS_CONFIG_FILE": dir + "/config", "AWS_SHARED_CREDENTIALS_FILE": keys,
		},
		"web identity": {
			"AWS_WEB_IDENTITY_TOKEN_FILE": token, "AWS_ROLE_ARN": "role",
			"AWS_ENDPOINT_URL_STS": "https://source.test",
		},
		"container": {
			"AWS_CONTAINER_CREDENTIALS_FULL_URI":     "http://source.test/container",
			"AWS_CONTAINER_AUTHORIZATION_TOKEN_FILE": token,
		},
		"instance": {"AWS_EC2_METADATA_SERVICE_ENDPOINT": "http://source.test"},
	} {
		synctest.Test(t, func(t *testing.T) {
			var key, expiry, asJSON string
			issue := func(next string) {
				key, expiry = next, time.Now().Add(time.Hour).UTC().Format(time.RFC3339)
				asJSON = fmt.Sprintf(`{"Version": 1, "Code": "Success", "AccessKeyId": %q, `+
					`"SecretAccessKey": "s", "Expiration": %q}`, key, expiry)
				write(t, token, key)
				write(t, output, asJSON)
				write(t, keys, "[default]\naws_secret_access_key = s\naws_access_key_id = "+key)
			}
			var used []string
			n := serving(func(w http.ResponseWriter, r *http.Request) {
				id := regexp.MustCompile(`Credential=(\w+)`).FindStringSubmatch(r.Header.Get("Authorization"))
				if used = append(used, id[1]); id[1] != key {
					refuse(w, http.StatusBadRequest, "ExpiredToken")
				}
			})
			n.handlers["source.test"] = func(w http.ResponseWriter, r *http.Request) {
				switch {
				case r.FormValue("WebIdentityToken") == key:
					fmt.Fprintf(w, "<R><AssumeRoleWithWebIdentityResult><Credentials><AccessKeyId>%s"+
						"</AccessKeyId><SecretAccessKey>s</SecretAccessKey><SessionToken>t</SessionToken>"+
						"<Expiration>%s</Expiration></Credentials></AssumeRoleWithWebIdentityResult></R>",
						key, expiry)
				case r.Header.Get("Authorization") == key, strings.HasSuffix(r.URL.Path, "/role"):
					fmt.Fprint(w, asJSON)
				default: // the session token of an instance, and the name of its role
					w.Header().Set("X-Aws-Ec2-Metadata-Token-Ttl-Seconds", "300")
					fmt.Fprint(w, "role")
				}
			}
			s := n.open(t, "s3://b", env)
			for _, next := range []string{"first", "revoking", "timely"} {
				if next == "timely" {
					time.Sleep(time.Hour - renewal/2)
				}
				issue(next)
				if _, err := s.Get(t.Context(), "a", 0); err != nil {
					t.Fatalf("%s: %v", name, err)
				}
			}
			if fmt.Sprint(used) != "[first first revoking timely]" ||
				slices.ContainsFunc(n.hosts, func(host string) bool { return n.handlers[host] == nil }) {
				t.Errorf("%s: used %q at %q", name, used, n.hosts)
			}
		})
	}
}

func TestS3ExplainsAnExpiredSessionToken(t *testing.T) {
	s := serving(func(w http.ResponseWriter, _ *http.Request) { refuse(w, 400, "ExpiredToken") }).
		open(t, "s3://b", variables{"AWS_ACCESS_KEY_ID": "k", "AWS_SECRET_ACCESS_KEY": "s"})
	if err := s.Put(t.Context(), "a", nil); !strings.Contains(fmt.Sprint(err), "cannot be renewed") {
		t.Error(err)
	}
}

// A bucket with Object Lock refuses a PUT without a checksum.
func TestS3SendsChecksums(t *testing.T) {
	s := mockS3(t, func(w http.ResponseWriter, r *http.Request) {
		body, _ := io.ReadAll(r.Body)
		sum := md5.Sum(body)
		if r.Header.Get("Content-MD5") != base64.StdEncoding.EncodeToString(sum[:]) {
			refuse(w, http.StatusBadRequest, "InvalidRequest")
		}
	})
	data := []byte("data")
	if err := cmp.Or(s.Put(t.Context(), "a", data), s.Create(t.Context(), "b", data)); err != nil {
		t.Error(err)
	}
}

func TestS3SurvivesThrottling(t *testing.T) {
	for code, status := range map[string]int{
		"SlowDown": 503, "RequestTimeout": 400, "BadDigest": 400, "ConditionalRequestConflict": 409,
		"TooManyRequests": 429, "": 520,
	} {
		for failures, want := range map[int]error{MaxAttempts - 1: nil, MaxAttempts: ErrUnavailable} {
			synctest.Test(t, func(t *testing.T) {
				start, left := time.Now(), failures
				s := mockS3(t, func(w http.ResponseWriter, _ *http.Request) {
					if left--; left >= 0 {
						refuse(w, status, code)
					}
				})
				err := s.Put(t.Context(), "a", []byte("data"))
				if took := time.Since(start); !errors.Is(err, want) || took < 19*time.Second {
					t.Errorf("after %d times %q in %s: %v", failures, code, took, err)
				}
			})
		}
	}
}

func TestS3RepeatsABrokenDownload(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		attempts := 0
		s := mockS3(t, func(w http.ResponseWriter, _ *http.Request) {
			if attempts++; attempts == 1 {
				w.Header().Set("Break-Off", "yes")
			}
			fmt.Fprint(w, attempts)
		})
		if b, err := s.Get(t.Context(), "a", 1); string(b) != "2" {
			t.Errorf("%q, %v", b, err)
		}
	})
}

func TestS3RetriesOnlyAnAddressThatHasWorked(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		n, start := serving(nil), time.Now()
		s := n.open(t, "s3://b", nil)
		for _, waits := range []bool{false, true} {
			n.handlers["s3.test"] = nil
			err := s.Delete(t.Context(), "a")
			if !errors.Is(err, ErrUnavailable) || time.Now().After(start) != waits {
				t.Errorf("after %s: %v", time.Since(start), err)
			}
			n.handlers["s3.test"] = func(http.ResponseWriter, *http.Request) {}
			if err := s.Delete(t.Context(), "a"); err != nil {
				t.Error(err)
			}
		}
	})
}

func TestS3CreateAfterLostResponse(t *testing.T) {
	for stored, want := range map[string]error{"mine": nil, "hers": fs.ErrExist} {
		statuses := []int{502, 412, 200}
		s := mockS3(t, func(w http.ResponseWriter, r *http.Request) {
			w.WriteHeader(statuses[0])
			if statuses = statuses[1:]; r.Method == http.MethodGet {
				fmt.Fprint(w, stored)
			}
		})
		if err := s.Create(t.Context(), "a", []byte("mine")); !errors.Is(err, want) {
			t.Errorf("%s: %v", stored, err)
		}
	}
}

func TestS3WithoutConditionalWrites(t *testing.T) {
	s := mockS3(t, func(w http.ResponseWriter, _ *http.Request) { refuse(w, 501, "NotImplemented") })
	err := s.Create(t.Context(), "a", nil)
	if !errors.Is(err, errors.ErrUnsupported) || !strings.Contains(err.Error(), "If-None-Match") {
		t.Error(err)
	}
}

func TestS3ListsAllPages(t *testing.T) {
	s := mockS3(t, func(w http.ResponseWriter, r *http.Request) {
		key := r.FormValue("continuation-token") + "x"
		fmt.Fprintf(w, "<ListBucketResult><Contents><Key>p/d/%s</Key></Contents><IsTruncated>%t"+
			"</IsTruncated><NextContinuationToken>%[1]s</NextContinuationToken></ListBucketResult>",
			key, len(key) < 2)
	})
	if names, err := s.List(t.Context(), "d"); !slices.Equal(names, []string{"d/x", "d/xx"}) {
		t.Fatal(names, err)
	}
}

func TestS3RefusesAWebPageAsAListing(t *testing.T) {
	s := mockS3(t, func(w http.ResponseWriter, _ *http.Request) { fmt.Fprint(w, "<html></html>") })
	if _, err := s.List(t.Context(), "d"); err == nil {
		t.Error("the page counts as an empty directory")
	}
}

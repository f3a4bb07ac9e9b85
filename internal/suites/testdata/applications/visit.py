"""Exercises an application as a browser would, and prints a line of JSON for each step.

    visit.py URL

The applications are written for PostgreSQL, each following its framework's manual. All have the
same routes: POST /signup, /login, /notes, GET /notes, PUT and DELETE /notes/ID.
"""
import http.cookiejar
import json
import sys
import urllib.error
import urllib.request

url = sys.argv[1]
browser = urllib.request.build_opener(urllib.request.HTTPCookieProcessor(http.cookiejar.CookieJar()))


def ask(method, path, **body):
    data = json.dumps(body).encode() if body else None
    request = urllib.request.Request(url + path, data, {"Content-Type": "application/json"}, method=method)
    try:
        with browser.open(request, timeout=30) as answer:
            return answer.status, json.loads(answer.read() or "null")
    except urllib.error.HTTPError as e:
        return e.code, e.read().decode(errors="replace")[-2000:]


def expect(what, got, status, body=None):
    good = got[0] == status and (body is None or got[1] == body)
    line = {"test": what, "outcome": "pass" if good else "fail"}
    if not good:
        line["message"] = f"{got[0]} {str(got[1])[-300:]}"
        line["text"] = str(got)
    print(json.dumps(line), flush=True)


def texts(got):
    return (got[0], [note["text"] for note in got[1]] if got[0] == 200 else got[1])


ada = {"name": "ada", "password": "engine"}
expect("sign up", ask("POST", "/signup", **ada), 201)
expect("a name is taken once", ask("POST", "/signup", **ada), 409)
expect("notes are for those who have signed in", ask("GET", "/notes"), 401)
expect("a wrong password", ask("POST", "/login", name="ada", password="x"), 401)
expect("sign in", ask("POST", "/login", **ada), 200)
made = [ask("POST", "/notes", text=text) for text in ("milk", "bread", "tea")]
expect("write", made[-1], 201)
expect("list", texts(ask("GET", "/notes")), 200, ["milk", "bread", "tea"])
ids = [note[1]["id"] if note[0] == 201 else 0 for note in made]
expect("edit", ask("PUT", f"/notes/{ids[0]}", text="oat milk"), 200)
expect("delete", ask("DELETE", f"/notes/{ids[1]}"), 200)
expect("list what is left", texts(ask("GET", "/notes")), 200, ["oat milk", "tea"])

"""An HTTP proxy in front of a test's own node, which can lie, stall and cut connections."""

import contextlib
import http.client
import http.server
import threading


class Exchange(http.server.BaseHTTPRequestHandler):
    """One request. A rule that returns without sending anything cuts the connection."""

    def handle_request(self):
        self.body = self.rfile.read(int(self.headers.get("Content-Length", 0)))
        rules = self.server.rules
        rule = rules.get(self.path.partition("?")[0]) or rules.get("*") or Exchange.relay
        with contextlib.suppress(OSError, http.client.HTTPException):
            rule(self)

    do_GET = do_POST = handle_request

    @contextlib.contextmanager
    def upstream(self):
        with contextlib.closing(http.client.HTTPConnection(self.server.node)) as node:
            node.request(self.command, self.path, self.body or None, dict(self.headers))
            yield node.getresponse()

    def fetch(self):
        with self.upstream() as response:
            return response.status, response.read()

    def answer(self, status, body, length=None):
        self.send_response(status)
        self.send_header("Content-Length", str(length or len(body)))
        self.end_headers()
        self.wfile.write(body)

    def relay(self):
        with self.upstream() as response:
            self.send_response(response.status)
            self.end_headers()
            epoch = self.server.epoch
            while (data := response.read1()) and epoch == self.server.epoch:
                self.wfile.write(data)

    def stall(self):
        self.server.closing.wait()

    def log_message(self, *_):
        pass


class Proxy(http.server.ThreadingHTTPServer):
    request_queue_size = 128

    def __init__(self, url):
        super().__init__(("127.0.0.1", 0), Exchange)
        self.node = url.removeprefix("http://")
        self.url = f"http://127.0.0.1:{self.server_port}"
        self.rules = {}  # by path, or "*"
        self.epoch = 0
        self.closing = threading.Event()
        threading.Thread(target=self.serve_forever, args=(0.01,), daemon=True).start()

    def cut_streams(self):
        self.epoch += 1

    def replace(self, path, old, new):
        def rule(exchange):
            status, body = exchange.fetch()
            exchange.answer(status, body.replace(old, new))

        self.rules[path] = rule

    def __exit__(self, *_):
        self.closing.set()
        self.cut_streams()
        self.shutdown()
        self.server_close()

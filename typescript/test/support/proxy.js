import { once } from "node:events";
import { createServer } from "node:http";

/**
 * Starts a proxy in front of a node, until the test ends. A function in `routes`, by path, handles
 * requests instead of the node. It gets { body, url, response, forward, nth }, and returns bytes
 * to send, JSON, or nothing to leave the connection as it is.
 */
export async function startProxy(t, target) {
  const counts = {};
  const proxy = { routes: {} };
  const server = createServer(async (request, response) => {
    const aborted = new AbortController();
    response.on("close", () => aborted.abort());
    try {
      const body = Buffer.concat(await request.toArray());
      const url = new URL(request.url, target);
      const { accept, authorization } = request.headers;
      const send = (other = body) =>
        fetch(url, {
          method: request.method,
          body: request.method === "POST" ? other : undefined,
          headers: { accept, ...(authorization && { authorization }) },
          signal: aborted.signal,
        });
      const route = proxy.routes[url.pathname];
      if (!route) return await relay(await send(), response);
      const forward = async (other) => {
        const answer = await send(other);
        response.statusCode = answer.status;
        return Buffer.from(await answer.arrayBuffer());
      };
      const nth = (counts[url.pathname] = (counts[url.pathname] ?? 0) + 1);
      const answer = await route({ body, url, response, forward, nth });
      if (answer instanceof Uint8Array) response.end(answer);
      else if (answer && answer !== response) response.end(JSON.stringify(answer));
    } catch {
      response.destroy();
    }
  });
  // Tests block the event loop for seconds. An overdue timer would then close an idle connection
  // just as the client reuses it.
  server.keepAliveTimeout = 0;
  await once(server.listen(0, "127.0.0.1"), "listening");
  t.after(() => server.close().closeAllConnections());
  proxy.url = `http://127.0.0.1:${server.address().port}`;
  return proxy;
}

async function relay(answer, response) {
  response.statusCode = answer.status;
  for await (const chunk of answer.body ?? []) response.write(chunk);
  response.end();
}

import { concatBytes } from "@noble/hashes/utils.js";

import { addressOf, type DatabaseOption } from "./database.js";
import {
  classify,
  ConnectionError,
  DatabaseError,
  integerOption,
  isTransient,
  WeirError,
} from "./errors.js";
import { Backoff } from "./retry.js";

export interface TransportOptions extends DatabaseOption {
  /** A bearer token from `weir token create`. It is sent only to the node. */
  token?: string;
  /** Milliseconds for which one request may take. The default is 45,000. */
  timeout?: number;
  /** Milliseconds for which writes and changefeeds retry without progress. The default is 120,000. */
  retryFor?: number;
  /** The size of one response, or of one block of a changefeed. The default is 256 MiB. */
  maxResponseBytes?: number;
  /** Accepts the rows of a node that lags or has halted, and of links that are behind. */
  allowStale?: boolean;
  /** Replaces the global `fetch`, for example to present a client certificate. */
  fetch?: typeof fetch;
}

/** For whom a query is executed: a role, or one of its customers. */
export interface Identity {
  role: string;
  subject?: string;
}

export interface Request {
  params?: Record<string, string | number | undefined>;
  /** With a body the method is POST. Anything but bytes is sent as JSON. */
  body?: Uint8Array | object | undefined;
  accept?: string;
  signal?: AbortSignal | undefined;
}

/** The longest delay that setTimeout accepts. */
const maxTimeout = 2 ** 31 - 1;

/** How often a read is attempted if the node is busy or the connection breaks. */
const readAttempts = 3;

const membershipPath = "/v1/membership";
/** Leads out of /db/NAME. */
const toShared = "../..";

/** Reports whether a request goes to a node that need not be a member's, and so has no token. */
function isPublic(path: string): boolean {
  return path.startsWith(membershipPath) || path.startsWith(toShared);
}

/** The node did not answer in time. */
class TimeoutError extends ConnectionError {}

/** A node's error response, for the fields that the error's class lacks. */
export const responseOf = new WeakMap<WeirError, Record<string, unknown>>();

/** Sends HTTP requests to one node, and turns every failure into a WeirError. */
export class Transport {
  readonly timeout: number;
  readonly retryFor: number;
  readonly maxResponseBytes: number;
  readonly allowStale: boolean;
  /** The URL parameters that tell the node how to resolve unqualified names. */
  naming: { search_path?: string; search_path_of?: string } = {};
  /** The name of the private database, if any. */
  readonly database: string | undefined;
  /** Throws if the node must not see requests for the private database. This takes its word. */
  admit = async (signal?: AbortSignal): Promise<void> => {
    await this.send(membershipPath, { signal });
    this.admit = () => Promise.resolve();
  };
  readonly #base: URL;
  /** The address of the shared database, whose headers certify those of a private one. */
  readonly #node: string;
  readonly #token: string | undefined;
  readonly #fetch: typeof fetch;
  readonly #requests = new Set<AbortController>();
  #closed: WeirError | undefined;

  constructor(url: string | URL, options: TransportOptions) {
    const base = URL.canParse(url) ? new URL(url) : undefined;
    if (!base || !/^https?:$/.test(base.protocol) || base.username || base.password) {
      throw new WeirError("22023", "the node's address must be an HTTP URL without a password", {
        hint: "weir dev listens at http://127.0.0.1:9348.",
      });
    }
    const address = addressOf(base.origin + base.pathname, options);
    this.#base = new URL(`${address.url}/`);
    this.#node = address.node;
    this.database = address.database;
    this.#token = options.token?.trim();
    if (this.#token !== undefined && !/^[!-~]+$/.test(this.#token)) {
      throw classify("28000", "the token is empty or contains invalid characters");
    }
    this.#fetch = options.fetch ?? ((...args) => fetch(...args));
    this.allowStale = options.allowStale ?? false;
    this.timeout = integerOption("timeout", options.timeout ?? 45_000, 1, maxTimeout);
    this.retryFor = integerOption("retryFor", options.retryFor ?? 120_000, 0);
    this.maxResponseBytes = integerOption(
      "maxResponseBytes",
      options.maxResponseBytes ?? 256 << 20,
      1,
    );
  }

  /** The node's address, without a trailing slash. */
  get url(): string {
    return this.#base.href.slice(0, -1);
  }

  /** The customer whom the token names, if it is a customer's. */
  get customer(): Identity | undefined {
    const payload = /^weir_[\w-]+\.([\w-]+)\.[\w-]+$/.exec(this.#token ?? "")?.[1];
    if (!payload) return undefined;
    const text = atob(payload.replaceAll("-", "+").replaceAll("_", "/"));
    const { role, sub } = parseObject(Uint8Array.from(text, (c) => c.charCodeAt(0)));
    return { role: String(role), subject: String(sub) };
  }

  /** Is a fetch function for the native verifier. Requests to other nodes carry no token. */
  async relay(url: string, init: RequestInit): Promise<Response> {
    const base = [this.url, this.#node].find((own) => url.startsWith(`${own}/v1/`));
    if (base === undefined) return this.#fetch.call(undefined, url, init);
    const request = { body: init.body as Uint8Array | undefined, signal: init.signal ?? undefined };
    try {
      const up = base === this.url ? "" : toShared;
      const body = await this.read(up + url.slice(base.length), request);
      return new Response(body as Uint8Array<ArrayBuffer>);
    } catch (error) {
      if (!(error instanceof DatabaseError) || !responseOf.has(error)) throw error;
      return Response.json(responseOf.get(error), { status: error.status });
    }
  }

  /** Aborts all requests, and refuses further ones. */
  close(): void {
    this.#closed ??= new WeirError("08003", "the connection is closed");
    for (const request of this.#requests) request.abort(this.#closed);
  }

  /** Sends a request once, and returns the body of the response. */
  async send(path: string, request: Request = {}): Promise<Uint8Array> {
    return this.#collect(this.#chunks(path, request, false));
  }

  /** Is like send, for a request that changes nothing and can therefore be repeated. */
  async read(path: string, request: Request = {}): Promise<Uint8Array> {
    const backoff = new Backoff(this.timeout);
    for (let attempt = 1; ; attempt++) {
      try {
        return await this.send(path, request);
      } catch (error) {
        const again =
          isTransient(error) && !(error instanceof TimeoutError) && error.status !== 504;
        if (!again || attempt === readAttempts || !(await backoff.wait(request.signal)))
          throw error;
      }
    }
  }

  async json(path: string, request: Request = {}): Promise<Record<string, unknown>> {
    return parseObject(await this.read(path, request));
  }

  /** Yields the lines of a response. The timeout applies to each silence, not to the whole. */
  async *lines(path: string, request: Request): AsyncGenerator<Uint8Array> {
    let parts: Uint8Array[] = [];
    let size = 0;
    for await (const chunk of this.#chunks(path, request, true)) {
      let start = 0;
      for (let end; (end = chunk.indexOf(10, start)) >= 0; start = end + 1) {
        yield concatBytes(...parts, chunk.subarray(start, end));
        parts = [];
        size = 0;
      }
      parts.push(chunk.subarray(start));
      this.checkSize((size += chunk.length - start));
    }
  }

  checkSize(size: number): void {
    if (size <= this.maxResponseBytes) return;
    throw new WeirError("54000", `the response exceeds ${this.maxResponseBytes} bytes`, {
      hint: "Ask for fewer rows, or raise maxResponseBytes.",
    });
  }

  async #collect(chunks: AsyncIterable<Uint8Array>): Promise<Uint8Array> {
    const parts: Uint8Array[] = [];
    let size = 0;
    for await (const chunk of chunks) {
      this.checkSize((size += chunk.length));
      parts.push(chunk);
    }
    const all = new Uint8Array(size);
    parts.reduce((offset, part) => (all.set(part, offset), offset + part.length), 0);
    return all;
  }

  async *#chunks(path: string, request: Request, endless: boolean): AsyncGenerator<Uint8Array> {
    if (this.database && !isPublic(path)) await this.admit(request.signal);
    if (this.#closed) throw this.#closed;
    request.signal?.throwIfAborted();
    const controller = new AbortController();
    const abort = () => controller.abort(request.signal?.reason);
    const stalled = () => {
      const message = `${this.#base.origin} did not answer within ${this.timeout} ms`;
      controller.abort(new TimeoutError("08006", message, { hint: "Try another node." }));
    };
    let timer = setTimeout(stalled, this.timeout);
    request.signal?.addEventListener("abort", abort);
    this.#requests.add(controller);
    let response: Response | undefined;
    try {
      response = await this.#start(path, request, controller.signal);
      const body = bodyOf(response, controller.signal);
      if (!response.ok) throw errorOf(response.status, await this.#collect(body));
      for await (const chunk of body) {
        // The time that the consumer takes is not the node's silence.
        if (endless) clearTimeout(timer);
        yield chunk;
        if (endless) timer = setTimeout(stalled, this.timeout);
      }
    } catch (cause) {
      controller.signal.throwIfAborted();
      if (cause instanceof WeirError) throw cause;
      throw this.#unreachable(response !== undefined, cause);
    } finally {
      clearTimeout(timer);
      request.signal?.removeEventListener("abort", abort);
      this.#requests.delete(controller);
      controller.abort();
    }
  }

  #start(path: string, { params, body, accept }: Request, signal: AbortSignal): Promise<Response> {
    const url = new URL(path.replace(/^\//, ""), this.#base);
    const lag = { max_lag: this.allowStale ? 0 : undefined };
    const options: Request["params"] = isPublic(path) ? {} : { ...this.naming, ...lag };
    for (const [name, value] of Object.entries({ ...options, ...params })) {
      if (value !== undefined) url.searchParams.set(name, String(value));
    }
    const headers: Record<string, string> = {};
    if (this.#token && !isPublic(path)) headers.Authorization = `Bearer ${this.#token}`;
    if (accept) headers.Accept = accept;
    const init: RequestInit = { headers, signal, redirect: "error" };
    if (body) {
      const binary = body instanceof Uint8Array;
      headers["Content-Type"] = binary ? "application/octet-stream" : "application/json";
      init.method = "POST";
      init.body = binary ? (body as Uint8Array<ArrayBuffer>) : JSON.stringify(body);
    }
    return this.#fetch.call(undefined, url, init);
  }

  #unreachable(connected: boolean, cause: unknown): ConnectionError {
    const node = this.#base.origin;
    if (connected)
      return new ConnectionError("08006", `the connection to ${node} was lost`, { cause });
    const hint =
      "location" in globalThis
        ? `Check that the node is running, and that it allows the origin ${location.origin}.`
        : "Check that the node is running.";
    return new ConnectionError("08001", `no response from ${node}`, { cause, hint });
  }
}

/** Yields the chunks of a body. Not all browsers can iterate over a ReadableStream. */
async function* bodyOf(response: Response, signal: AbortSignal): AsyncGenerator<Uint8Array> {
  const reader = response.body?.getReader();
  // With `redirect: "error"`, Node's fetch ignores the signal once its request has been collected as
  // garbage, which can happen as soon as the headers have arrived.
  const cancel = () => void reader?.cancel().catch(() => undefined);
  if (signal.aborted) cancel();
  else signal.addEventListener("abort", cancel);
  while (reader) {
    const { done, value } = await reader.read();
    signal.throwIfAborted();
    if (done) return;
    yield value;
  }
}

/** Returns the error for a response that is not what the API specifies. */
export function malformed(what: string): ConnectionError {
  return new ConnectionError("08P01", `the node's response is malformed: ${what}`);
}

export function parseObject(bytes: Uint8Array): Record<string, unknown> {
  let value: unknown;
  try {
    value = JSON.parse(new TextDecoder("utf-8", { fatal: true }).decode(bytes));
  } catch {
    throw malformed("it is not JSON");
  }
  if (typeof value !== "object" || value === null) throw malformed("it is not a JSON object");
  return value as Record<string, unknown>;
}

/** Returns a field of a response that must be a count or a height. */
export function count(value: unknown, name: string): number {
  if (typeof value === "number" && Number.isSafeInteger(value) && value >= 0) return value;
  throw malformed(`${name} is not a whole number`);
}

/** Converts an error in the API's JSON form. */
export function nodeError(body: Record<string, unknown>, status?: number): WeirError {
  const text = (value: unknown) => (typeof value === "string" ? value : undefined);
  const number = (value: unknown) => (typeof value === "number" ? value : undefined);
  const error = classify(text(body.sqlstate) ?? "08P01", text(body.message) ?? "unknown error", {
    detail: text(body.detail),
    hint: text(body.hint),
    context: text(body.context),
    code: number(body.code),
    position: number(body.position),
    status,
  });
  responseOf.set(error, body);
  return error;
}

function errorOf(status: number, bytes: Uint8Array): WeirError {
  try {
    const body = parseObject(bytes);
    if (typeof body.sqlstate === "string") return nodeError(body, status);
  } catch {
    // A proxy, or a server that is not Weir, has answered.
  }
  if (status === 401 || status === 403) {
    return classify("28000", `the request was refused with HTTP status ${status}`, { status });
  }
  return new ConnectionError("08P01", `the server answered with HTTP status ${status}`, {
    status,
    hint: "Check that the address is that of a node's HTTP API.",
  });
}

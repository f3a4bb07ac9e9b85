// HTTP requests to an untrusted node, bounded in time and size.
import { concat } from "../codec/bytes.js";
import { NodeError } from "./errors.js";

/** The largest response that is read. A node's answers have about a quarter of this. */
export const MAX_RESPONSE_BYTES = 16 << 20;
const MAX_MESSAGE_LENGTH = 300;

export type Fetch = (url: string, init: RequestInit) => Promise<Response>;

export class Transport {
  readonly url: string;
  readonly timeoutMs: number;
  /** Throws if the node must not see a request. */
  admit?: (signal?: AbortSignal) => Promise<void>;
  private readonly fetch: Fetch;

  constructor(url: string, fetch: Fetch, timeoutMs: number) {
    this.url = url.replace(/\/+$/, "");
    this.fetch = fetch;
    this.timeoutMs = timeoutMs;
  }

  /** Sends a GET, or a POST if there is a body, and returns the body of a successful response. */
  async request(
    path: string,
    signal?: AbortSignal,
    body?: Uint8Array<ArrayBuffer>,
  ): Promise<Uint8Array> {
    if (this.admit) await this.admit(signal);
    return this.ask(path, signal, body);
  }

  /** Is like request, for what any node may see. */
  async ask(
    path: string,
    signal?: AbortSignal,
    body?: Uint8Array<ArrayBuffer>,
  ): Promise<Uint8Array> {
    signal?.throwIfAborted();
    const controller = new AbortController();
    const abort = () => controller.abort();
    // The race also ends a request whose fetch function ignores the signal.
    const aborted = new Promise<never>((_, reject) => {
      controller.signal.onabort = () => {
        const message = `the node has not answered within timeoutMs, ${this.timeoutMs}`;
        reject(new NodeError("57014", message, { hint: "Try again, or use another node." }));
      };
    });
    const timer = setTimeout(abort, this.timeoutMs);
    signal?.addEventListener("abort", abort);
    try {
      return await Promise.race([this.exchange(path, controller.signal, body), aborted]);
    } catch (cause) {
      signal?.throwIfAborted();
      if (cause instanceof NodeError) throw cause;
      throw new NodeError("08006", "the connection to the node has failed", { cause });
    } finally {
      clearTimeout(timer);
      signal?.removeEventListener("abort", abort);
    }
  }

  private async exchange(
    path: string,
    signal: AbortSignal,
    body?: Uint8Array<ArrayBuffer>,
  ): Promise<Uint8Array> {
    const { fetch } = this; // browsers refuse a call of fetch as a method of another object
    const post = body && {
      method: "POST",
      body,
      headers: { "Content-Type": "application/octet-stream" },
    };
    const response = await fetch(this.url + path, { signal, ...post });
    const bytes = await readBody(response);
    if (response.ok) return bytes;
    throw errorOf(response.status, bytes);
  }
}

async function readBody(response: Response): Promise<Uint8Array> {
  const reader = response.body?.getReader();
  let bytes = new Uint8Array();
  let length = 0;
  while (reader) {
    const { done, value } = await reader.read();
    if (done) break;
    if (length + value.length > MAX_RESPONSE_BYTES) {
      void reader.cancel().catch(() => undefined);
      throw new NodeError("54000", `a response exceeds the limit of ${MAX_RESPONSE_BYTES} bytes`);
    }
    if (length + value.length > bytes.length)
      bytes = concat(bytes, new Uint8Array(length + value.length));
    bytes.set(value, length);
    length += value.length;
  }
  return bytes.subarray(0, length);
}

function errorOf(status: number, body: Uint8Array): NodeError {
  let fields: Record<string, unknown> = {};
  try {
    fields = { ...(JSON.parse(new TextDecoder().decode(body)) as object) };
  } catch {
    // A proxy's error page is reported by its status.
  }
  // Control characters in a node's text could take over a terminal.
  const [sqlstate, message, hint] = [fields.sqlstate, fields.message, fields.hint].map((text) =>
    typeof text === "string" ? text.slice(0, MAX_MESSAGE_LENGTH).replace(/\p{C}/gu, "?") : "",
  );
  if (/^[0-9A-Z]{5}$/.test(sqlstate)) return new NodeError(sqlstate, message, { status, hint });
  return new NodeError("08P01", `the node has responded with HTTP status ${status}`, { status });
}

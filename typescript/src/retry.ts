/** Waits for a time, or throws the signal's reason. */
export function sleep(ms: number, signal?: AbortSignal): Promise<void> {
  return new Promise<void>((resolve) => {
    const finish = () => {
      clearTimeout(timer);
      signal?.removeEventListener("abort", finish);
      resolve();
    };
    const timer = setTimeout(finish, signal?.aborted ? 0 : ms);
    signal?.addEventListener("abort", finish);
  }).then(() => signal?.throwIfAborted());
}

/** Exponential backoff with jitter, for a limited time from the first failure. */
export class Backoff {
  #delay = 0;
  #deadline = Infinity;

  constructor(private readonly limit: number) {}

  /** Waits before the next attempt. It returns false, at once, if the time is up. */
  async wait(signal?: AbortSignal): Promise<boolean> {
    if (this.#delay === 0) this.#deadline = performance.now() + this.limit;
    const left = this.#deadline - performance.now();
    if (left <= 0) return false;
    this.#delay = Math.min(2 * this.#delay || 25, 2000);
    await sleep(Math.min(left, this.#delay * (0.5 + Math.random() / 2)), signal);
    return true;
  }

  reset(): void {
    this.#delay = 0;
  }
}

import { checkProofOf, openCall, readOutcome, rejectionOf } from "../call.js";
import { toHex } from "../codec/index.js";
import { Code, DatabaseError, isTransient, OutcomeUnknownError, WeirError } from "../errors.js";
import type { Outcome } from "../results.js";
import { Backoff } from "../retry.js";
import { parseObject } from "../transport.js";
import { VerificationError } from "../verify/index.js";
import { encodeHeader, signEnvelope } from "./envelope.js";
import type { Signer } from "./signer.js";
import { maxWork, undeclaredWork } from "./signer.js";

/** The work that a call declares at first. */
export const defaultCallWork = 16_000;

/** Signs a statement from callText. */
export async function prepareCall(
  signer: Signer,
  sql: string,
  work: number,
  signal?: AbortSignal,
): Promise<Uint8Array> {
  const { network, key } = signer;
  await network.refresh(signal);
  await network.requireWritable(signal);
  const header = signer.header([{ kind: "statement", sql, path: network.searchPath }]);
  return signEnvelope(key, network.domain, encodeHeader({ ...header, quota: work }), []);
}

interface Submission {
  /** Whether the request may have reached a node before. */
  sent: boolean;
  proof: boolean;
  signal: AbortSignal | undefined;
}

/**
 * Gets a request decided. A call that has declared too little work is signed again with the same
 * nonce and expiry, so at most one of its transactions applies, even if a node lies. These follow
 * from the request alone, so a program that resumes arrives at the same one.
 */
export async function submitCall(
  signer: Signer,
  request: Uint8Array,
  submission: Submission,
): Promise<Outcome> {
  const { network, key } = signer;
  const header = await openCall(request, network.domain).catch(() => undefined);
  if (!header || toHex(header.signer) !== key.publicKey.toLowerCase()) {
    throw new WeirError("22023", "the request is not a call that this key has signed for this network");
  }
  for (;;) {
    const { outcome, body } = await awaitOutcome(signer, request, submission);
    network.acknowledged(outcome.height);
    if (outcome.applied) return outcome;
    const work = Math.max(header.quota ?? 0, undeclaredWork);
    if (outcome.code !== Code.blockWork || work >= maxWork) throw rejectionOf(outcome, body);
    header.quota = Math.min(16 * work, maxWork);
    request = await signEnvelope(key, network.domain, encodeHeader(header), []);
  }
}

/** Sends the same bytes until the node knows their outcome. */
async function awaitOutcome(
  { network: { transport, trusted, domain } }: Signer,
  request: Uint8Array,
  { sent, proof, signal }: Submission,
): Promise<{ outcome: Outcome; body: Record<string, unknown> }> {
  const backoff = new Backoff(transport.retryFor);
  const params = { proof: String(proof || !!trusted) };
  signal?.throwIfAborted();
  for (;;) {
    try {
      const response = await transport.send("/v1/call", { body: request, params, signal });
      sent = true;
      const body = parseObject(response);
      const reported = readOutcome(body);
      // The genuine proof of an earlier call with the same text would pass for this one's.
      if (proof && !trusted) await checkProofOf(request, reported);
      return { outcome: (await trusted?.confirmCall(request, reported, signal)) ?? reported, body };
    } catch (error) {
      const { code = 0, status = 500 } = error instanceof DatabaseError ? error : {};
      if (code === Code.expired) {
        // An honest node says so only if no block has executed the call.
        const header = trusted && (await openCall(request, domain));
        if (!header || (await trusted.confirmExpiry(header, signal))) throw error;
        sent = true;
      }
      sent ||= status >= 500 || status === 410;
      const again = isTransient(error) || code === Code.validUntilTooFar;
      if (again && (await backoff.wait(signal).catch(() => false))) continue;
      if (!sent || error instanceof VerificationError) throw error;
      throw new OutcomeUnknownError("it is not known whether the call was applied", {
        cause: signal?.aborted ? signal.reason : error,
        hint: "A new signature could apply it twice. A request from prepareCall can be submitted again.",
      });
    }
  }
}

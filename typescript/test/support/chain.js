// Signs headers with keys of its own, to make chains of trust that no test network would.
import { createHash, generateKeyPairSync, sign } from "node:crypto";

import { concat, decodeAll, toUtf8, Writer } from "../../dist/codec/bytes.js";
import { readHeader, readSignedHeader, readValidatorSet } from "../../dist/verify/header.js";

export const sha256 = (bytes) => createHash("sha256").update(bytes).digest();

export function newValidator(power = 10) {
  const { publicKey, privateKey } = generateKeyPairSync("ed25519");
  const key = publicKey.export({ format: "der", type: "spki" }).subarray(-32);
  return { key, privateKey, power, address: sha256(key).subarray(0, 20) };
}

const sorted = (set) => set.toSorted((a, b) => b.power - a.power || a.address.compare(b.address));

function encodeSet(set) {
  const writer = new Writer().u16(set.length);
  for (const { key, power } of sorted(set)) writer.u8(1).raw(key).i64(power);
  return writer.finish();
}

export function genesisOf(chainId, set) {
  const validators = set.map(({ key, power }) => ({
    pub_key: { type: "tendermint/PubKeyEd25519", value: key.toString("base64") },
    power: String(power),
  }));
  return JSON.stringify({ genesis_time: new Date().toISOString(), chain_id: chainId, validators });
}

/** Returns a header that signers have signed. Those in nil have voted for no block. */
export function signedHeader({
  chainId,
  height,
  seconds,
  set,
  next = set,
  signers = set,
  nil = [],
  appHash,
  last,
}) {
  const none = new Uint8Array();
  const setHash = (validators) => decodeAll(encodeSet(validators), readValidatorSet).hash;
  const writer = new Writer().i64(11).i64(2).short(toUtf8(chainId)).i64(height).i64(seconds).u32(0);
  writer
    .short(last?.hash ?? none)
    .u32(0)
    .short(none);
  for (const hash of [none, none, setHash(set), setHash(next), none, appHash, none, none])
    writer.short(hash);
  const header = writer.raw(set[0].address).finish();
  const { hash } = decodeAll(header, readHeader);
  const encode = (signatureOf) => {
    const commit = new Writer()
      .raw(header)
      .i64(height)
      .u32(1)
      .short(hash)
      .u32(1)
      .short(hash)
      .u16(set.length);
    sorted(set).forEach((validator, i) => {
      const flag = nil.includes(validator) ? 3 : signers.includes(validator) ? 2 : 1;
      commit.u8(flag);
      if (flag > 1)
        commit.raw(validator.address).i64(seconds).u32(i).raw(signatureOf(validator, i));
    });
    return commit.finish();
  };
  const { votes } = decodeAll(
    encode(() => new Uint8Array(64)),
    readSignedHeader,
  );
  const signed = encode(({ privateKey }, i) => sign(null, votes[i].message, privateKey));
  return { height, header, hash, signed, next: encodeSet(next) };
}

export function encodeChain(links, final, anchor) {
  const writer = new Writer()
    .raw(anchor ? concat([1], anchor.header, anchor.next) : [0])
    .u16(links.length);
  for (const link of links) writer.raw(link.signed).raw(link.next);
  return writer.raw(final.signed).finish();
}

import assert from "node:assert/strict";
import test from "node:test";
import { inspect } from "node:util";

import { fromHex, toHex } from "../dist/codec/index.js";
import { AuthorizationError, Key } from "../dist/index.js";
import { encodeHeader, signEnvelope, signingDigest } from "../dist/write/envelope.js";
import { vectors } from "./support/vectors.js";

test("headers are encoded as in the vectors", () => {
  const sent = (op) => ["append", "change", "statement"].includes(op.kind) && !op.compression;
  const cases = vectors("header.json").accepted.filter((c) => c.fields.operations.every(sent));
  assert.ok(cases.length >= 9);
  for (const { name, header, fields } of cases) {
    const operations = fields.operations.map((op) => ({
      ...op,
      schemaVersion: op.schema_version,
      firstSeq: op.first_seq,
      previous: fromHex(op.previous ?? ""),
      payloadHash: fromHex(op.payload_hash ?? ""),
      payloadLength: op.payload_length,
    }));
    const signer = fromHex(fields.signer);
    const encoded = encodeHeader({ ...fields, signer, validUntil: fields.valid_until, operations });
    assert.equal(toHex(encoded), header, name);
  }
});

test("envelopes are signed as in the vectors", async () => {
  const file = vectors("envelope.json");
  const key = new Key(fromHex(file.private_key_seed));
  const domain = { chainId: file.chain_id, genesisHash: fromHex(file.genesis_hash) };
  const cases = file.accepted.filter((c) => c.header.includes(key.publicKey));
  assert.ok(cases.length >= 6);
  for (const c of cases) {
    const header = fromHex(c.header);
    assert.equal(toHex(signingDigest(domain, header)), c.digest, c.name);
    const payloads = (c.payloads ?? []).map(fromHex);
    assert.equal(toHex(await signEnvelope(key, domain, header, payloads)), c.envelope, c.name);
  }
});

test("a private key appears only in its export", () => {
  const key = Key.generate();
  const file = key.export();
  const secret = JSON.parse(file).private;
  assert.equal(Key.parse(file).publicKey, key.publicKey);
  assert.deepEqual(JSON.parse(JSON.stringify(key)), { publicKey: key.publicKey });
  assert.equal(inspect(key, { showHidden: true }), inspect(key));
  for (const damaged of [
    file.slice(0, -3),
    file.replace(key.publicKey, secret),
    "keys/weir.json",
  ]) {
    assert.throws(
      () => Key.parse(damaged),
      (error) => error instanceof AuthorizationError && !inspect(error).includes(secret),
    );
  }
});

test("a protected key file is refused with its kind", () => {
  const kinds = { encrypted: /passphrase/, pkcs11: /PKCS#11/, command: /signing command/ };
  for (const [field, message] of Object.entries(kinds)) {
    const file = JSON.stringify({ type: "ed25519", public: "00", [field]: {} });
    assert.throws(() => Key.parse(file), message);
  }
});

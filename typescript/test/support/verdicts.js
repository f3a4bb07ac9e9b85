// Gives the native verifier's verdicts on the proofs of CheckMutants in testnet/liar.
import { readFileSync } from "node:fs";

import { verifyAttested } from "../../dist/attested.js";
import { verifyCall, WeirError } from "../../dist/index.js";
import { verifyInputs } from "../../dist/verify/index.js";
import { parseTrust } from "../../dist/verify/trust.js";

const trust = readFileSync(process.argv[2]);
for (const line of readFileSync(process.argv[3], "utf8").trim().split("\n")) {
  const proof = Uint8Array.from(Buffer.from(line.slice(1), "hex"));
  try {
    if (line[0] === "c") await verifyCall(proof, { trust });
    else if (line[0] === "a") await verifyAttested(proof, parseTrust(trust), {});
    else await verifyInputs(proof, trust, { relations: [line[0]] });
    process.stdout.write("1");
  } catch (error) {
    if (!(error instanceof WeirError)) throw error;
    process.stdout.write("0");
  }
}

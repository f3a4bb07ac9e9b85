// Gives the native verifier's verdicts on the proofs of CheckMutants in testnet/liar.
import { readFileSync } from "node:fs";

import { verifyCall, WeirError } from "../../dist/index.js";
import { verifyInputs } from "../../dist/verify/index.js";

const trust = readFileSync(process.argv[2]);
for (const line of readFileSync(process.argv[3], "utf8").trim().split("\n")) {
  const proof = Uint8Array.from(Buffer.from(line.slice(1), "hex"));
  try {
    await (line[0] === "c" ? verifyCall(proof, { trust }) : verifyInputs(proof, trust));
    process.stdout.write("1");
  } catch (error) {
    if (!(error instanceof WeirError)) throw error;
    process.stdout.write("0");
  }
}

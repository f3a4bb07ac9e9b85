// Builds dist from src and the Go verifier. npm runs this before it packs the package or installs
// it by path. WEIR_VERIFIER_DIR names a verifier to use instead of the committed one.
import { execFileSync, execSync } from "node:child_process";
import { copyFileSync, existsSync, mkdirSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { fileURLToPath } from "node:url";

process.chdir(fileURLToPath(new URL("..", import.meta.url)));

// "npm install PATH" links to this directory without installing its dependencies.
const tsc = "node_modules/typescript/bin/tsc";
if (!existsSync(tsc)) {
  execSync("npm install --prefix . --include=dev --ignore-scripts --no-audit --no-fund", {
    stdio: ["ignore", 2, 2],
  });
}
rmSync("dist", { recursive: true, force: true });
execFileSync(process.execPath, [tsc], { stdio: ["ignore", 2, 2] });

const verifier = process.env.WEIR_VERIFIER_DIR ?? "../web/verify";
mkdirSync("dist/go");
copyFileSync(`${verifier}/verify.wasm.gz`, "dist/go/verify.wasm.gz");
for (const name of ["LICENSE", "LICENSES-THIRD-PARTY", "NOTICE"]) {
  copyFileSync(`../${name}`, `dist/${name}`);
}

// wasm_exec.js defines globals such as fs and process, which would mislead other libraries in a
// page, so it gets a scope of its own. Its timers must not keep Node from exiting.
writeFileSync(
  "dist/go/runtime.js",
  `function install(globalThis, setTimeout) {
const fs = { writeSync: (fd, bytes) => globalThis.fs.writeSync(fd, bytes) };
${readFileSync(`${verifier}/wasm_exec.js`, "utf8")}
}

export function createRuntime() {
  const scope = { Array, Date, Object, TextDecoder, TextEncoder, Uint8Array, console, crypto, performance };
  install(scope, (callback, ms) => {
    const timer = setTimeout(callback, ms);
    timer.unref?.();
    return timer;
  });
  return { go: new scope.Go(), scope };
}
`,
);

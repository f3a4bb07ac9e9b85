// ESLint's recommended rules for the console and for test programs; typescript/ has its own.
// There is no node_modules here, so the rules come from the installation of the running ESLint.
import { realpathSync } from "node:fs";
import { createRequire } from "node:module";

const require = createRequire(realpathSync(process.argv[1]));
const js = require("@eslint/js");
const globals = require("globals");

const using = (files, names) => ({ files, languageOptions: { globals: names } });

export default [
  { ignores: ["bin", "typescript", "web/packages", "web/verify/wasm_exec.js", "packaging/site/assets/iframe-worker-*.js"] },
  js.configs.recommended,
  using(["web/**/*.js", "web/testdata/firefox.mjs"], globals.browser),
  using(["**/*.mjs", "**/testdata/**/*.js"], globals.node),
  using(["web/verify/verify-worker.js"], globals.worker),
  using(["web/verify/**/*.js"], { Go: "readonly", weirVerify: "readonly" }),
];

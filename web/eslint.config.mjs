// ESLint's recommended rules for the console. There is no node_modules here, so the rules are loaded from the
// installation of the ESLint that is running.
import { realpathSync } from "node:fs";
import { createRequire } from "node:module";

const require = createRequire(realpathSync(process.argv[1]));
const js = require("@eslint/js"), globals = require("globals");

export default [
  { ignores: ["packages", "verify/wasm_exec.js"] },
  js.configs.recommended,
  { files: ["**/*.js"], languageOptions: { globals: globals.browser } },
  { files: ["**/*.mjs", "verify/testdata/*.js"], languageOptions: { globals: globals.node } },
  { files: ["verify/verify-worker.js"], languageOptions: { globals: globals.worker } },
  { files: ["verify/**/*.js"], languageOptions: { globals: { Go: "readonly", weirVerify: "readonly" } } },
];

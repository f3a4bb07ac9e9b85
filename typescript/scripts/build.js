// Compiles src into dist. npm runs this before it packs the package or installs it by path.
import { execFileSync, execSync } from "node:child_process";
import { existsSync, rmSync } from "node:fs";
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

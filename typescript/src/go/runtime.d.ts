// scripts/build.js generates this module from Go's wasm_exec.js.

/** Returns a Go runtime, and the object that its program sees as the global scope. */
export function createRuntime(): {
  go: { importObject: WebAssembly.Imports; run(instance: WebAssembly.Instance): Promise<void> };
  scope: Record<string, unknown>;
};

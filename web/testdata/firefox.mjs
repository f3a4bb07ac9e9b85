// Uses the console from within its page, and reports the first fault; see TestInFirefox.
const faults = [];
addEventListener("error", (e) => faults.push(e.message));
addEventListener("unhandledrejection", (e) => faults.push(String(e.reason)));
addEventListener("securitypolicyviolation", (e) => faults.push(`${e.violatedDirective}: ${e.blockedURI}`));

/** Waits for an element that matches a selector and contains a text. */
async function find(selector, text = "") {
  for (const end = Date.now() + 120_000; Date.now() < end; await new Promise((done) => setTimeout(done, 50))) {
    const found = [...document.querySelectorAll(selector)].find((e) => e.textContent.includes(text));
    if (found) return found;
  }
  throw new Error(`no ${selector} has "${text}":\n${document.body.innerText}`);
}

const press = async (title) => (await find("button", title)).click();

async function choose(selector, text) {
  const input = await find(selector), transfer = new DataTransfer();
  transfer.items.add(new File([text], "file.json"));
  input.files = transfer.files;
  input.dispatchEvent(new Event("change"));
}

async function run(sql) {
  const editor = await find("textarea");
  editor.value = sql;
  editor.dispatchEvent(new Event("input"));
  await press("Run");
}

async function visit({ genesis, key }) {
  for (const [page, text] of [["", "is healthy"], ["data", "sessions"], ["data/weir.sessions", "4115"], ["network", "serves this page"],
    ["graph", "Nothing is suspended"], ["changes", "Proposal 2"], ["changes/2", "Digest"], ["check", "Drop a proof"], ["ask", "Run"]]) {
    location.hash = `#/${page}`;
    await find("main", text);
  }
  await run("UPDATE weir.sessions SET kwh = kwh + 1 WHERE driver = 'bob' RETURNING 'שלום' || kwh");
  await choose(".keyfile input", key);
  await press("Sign and run");
  await press("Yes, sign");
  await find(".signing td", "שלום8");
  await run("TABLE weir.own");
  await press("Prove it");
  await choose(".choose input", genesis);
  await find("main", "Verified on this machine");
  location.hash = "#/wall/weir.own";
  await find(".verified .totals", "4,123");
}

export async function use(files) {
  await visit(files).catch((error) => faults.push(error.message));
  await fetch("/report", { method: "POST", body: faults.join("\n") || "ok" });
}

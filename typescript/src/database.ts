// The names and the addresses of private databases.
import { WeirError } from "./codec/errors.js";

export interface DatabaseOption {
  /** The name of a private database. The default is the shared one. */
  database?: string;
}

function privateName(name: unknown): string | undefined {
  if (name === "weir" || name === "postgres") return undefined;
  if (typeof name === "string" && /^[\w-]{1,63}$/.test(name)) return name;
  throw new WeirError(
    "22023",
    "the name of a database has 1 to 63 letters, digits, hyphens and underscores",
  );
}

/** Returns the private database of some options. An unset variable must not mean the shared one. */
export function databaseOf(options: DatabaseOption = {}): string | undefined {
  return "database" in options ? privateName(options.database) : undefined;
}

/** A database at a node. The URLs have no trailing slash. */
export interface Address {
  url: string;
  /** The URL of the shared database. */
  node: string;
  database: string | undefined;
}

/** Combines a URL, which may end in /db/NAME, with the option `database`. */
export function addressOf(url: string, options: DatabaseOption = {}): Address {
  const trimmed = url.replace(/\/+$/, "");
  const found = /^((?:[^/]*\/\/[^/]+)?(?:\/[^/]+)*)\/db\/([^/]+)$/.exec(trimmed);
  const database = found ? privateName(found[2]) : databaseOf(options);
  if ("database" in options && databaseOf(options) !== database)
    throw new WeirError("22023", "the URL and the option database name different databases");
  const node = found?.[1] ?? trimmed;
  return { url: database ? `${node}/db/${database}` : node, node, database };
}

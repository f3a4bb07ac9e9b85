const { PrismaPg } = require("@prisma/adapter-pg");
const { Connection, Pool } = require("pg");

// The adapter refuses the type "char", which the schema engine reads from the catalogs, of
// PostgreSQL too. It is therefore passed on as text, also from the shadow database.
const [CHAR, TEXT] = [18, 25];
const { emit } = Connection.prototype;
Connection.prototype.emit = function (event, ...args) {
  const fields = event === "rowDescription" ? args[0].fields : [];
  for (const field of fields) if (field.dataTypeID === CHAR) field.dataTypeID = TEXT;
  return emit.call(this, event, ...args);
};
const pool = new Pool({ allowExitOnIdle: true });

module.exports = {
  experimental: { adapter: true },
  engine: "js",
  schema: "schema.prisma",
  adapter: () => Promise.resolve(new PrismaPg(pool)),
};

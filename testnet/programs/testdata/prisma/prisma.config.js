const { PrismaPg } = require("@prisma/adapter-pg");
const { Pool } = require("pg");

// The adapter refuses the type "char", which the schema engine reads from the catalogs, of
// PostgreSQL too. It is therefore passed on as text.
const [CHAR, TEXT] = [18, 25];
const pool = new Pool({ allowExitOnIdle: true }).on("connect", (client) => {
  client.connection.prependListener("rowDescription", ({ fields }) => {
    for (const field of fields) if (field.dataTypeID === CHAR) field.dataTypeID = TEXT;
  });
});

module.exports = {
  experimental: { adapter: true },
  engine: "js",
  schema: "schema.prisma",
  adapter: () => Promise.resolve(new PrismaPg(pool)),
};

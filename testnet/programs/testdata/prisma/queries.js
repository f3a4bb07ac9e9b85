// The queries of Prisma's tutorial, and a row with the defaults of the second migration.
const { PrismaPg } = require("@prisma/adapter-pg");
const { PrismaClient } = require("./client");

async function main() {
  const prisma = new PrismaClient({ adapter: new PrismaPg({}) });
  const text = (_, value) => (typeof value === "bigint" ? String(value) : value);
  const print = (rows) => console.log(JSON.stringify(rows, text));
  await prisma.user.create({
    data: {
      name: "Alice",
      email: "alice@prisma.io",
      posts: { create: { title: "Hello World" } },
      profile: { create: { bio: "I like turtles" } },
    },
  });
  await prisma.post.update({ where: { id: 1 }, data: { published: true } });
  const posts = { omit: { createdAt: true, updatedAt: true } };
  print(await prisma.user.findMany({ include: { posts, profile: true } }));

  const omit = { id: true, opened: true, reviewed: true, day: true };
  print(await prisma.category.create({ data: {}, omit }));
  const data = { roles: { push: "READER" }, aliases: ["b"], fee: { increment: "0.25" } };
  print(await prisma.category.updateMany({ where: { roles: { has: "EDITOR" } }, data }));
  print(await prisma.category.findMany({ omit }));
  await prisma.$disconnect();
}

main();

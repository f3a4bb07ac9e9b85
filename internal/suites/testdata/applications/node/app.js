// A note-taking application that uses node-postgres, with tables in the form that Prisma creates.
const crypto = require('node:crypto')
const fs = require('node:fs')
const http = require('node:http')
const { Pool } = require('pg')

const pool = new Pool()
const hash = (text) => crypto.scryptSync(text, 'salt', 32).toString('hex')
const first = async (text, values) => (await pool.query(text, values)).rows[0]

async function answer(request, path, said) {
  if (path === '/signup') {
    try {
      await pool.query('INSERT INTO "User" ("name", "password") VALUES ($1, $2)', [said.name, hash(said.password)])
    } catch (e) {
      if (e.code === '23505' && e.constraint === 'User_name_key') return [409, {}]
      throw e
    }
    return [201, {}]
  }
  if (path === '/login') {
    const user = await first('SELECT "id", "password" FROM "User" WHERE "name" = $1', [said.name])
    if (!user || user.password !== hash(said.password)) return [401, {}]
    const token = crypto.randomUUID()
    await pool.query('INSERT INTO "Session" ("id", "userId") VALUES ($1, $2)', [token, user.id])
    return [200, {}, { 'Set-Cookie': `session=${token}` }]
  }
  const token = /session=([\w-]+)/.exec(request.headers.cookie || '')
  const user = token && (await first(
    'SELECT u."id" FROM "User" u JOIN "Session" s ON s."userId" = u."id" WHERE s."id" = $1', [token[1]]))
  if (!user) return [401, {}]
  const id = Number(path.split('/')[2])
  switch (request.method) {
    case 'GET':
      return [200, (await pool.query(
        'SELECT "id", "text", "colour" FROM "Note" WHERE "userId" = $1 ORDER BY "id" OFFSET $2', [user.id, 0])).rows]
    case 'POST':
      return [201, await first(
        'INSERT INTO "Note" ("text", "userId", "updatedAt") VALUES ($1, $2, $3) RETURNING "id", "colour"',
        [said.text, user.id, new Date()])]
    case 'PUT': {
      const client = await pool.connect()
      try {
        await client.query('BEGIN')
        await client.query('SELECT "id" FROM "Note" WHERE "id" = $1 FOR UPDATE', [id])
        await client.query('UPDATE "Note" SET "text" = $1, "updatedAt" = now() WHERE "id" = $2', [said.text, id])
        await client.query('COMMIT')
      } catch (e) {
        await client.query('ROLLBACK')
        throw e
      } finally {
        client.release()
      }
      return [200, {}]
    }
    case 'DELETE':
      await pool.query('DELETE FROM "Note" WHERE "id" = $1 AND "userId" = $2', [id, user.id])
      return [200, {}]
  }
}

const server = http.createServer(async (request, response) => {
  let body = ''
  for await (const part of request) body += part
  let status = 500, value, headers = {}
  try {
    [status, value, headers] = await answer(request, request.url, body && JSON.parse(body))
  } catch (e) {
    value = `${e.message} (SQLSTATE ${e.code})`
  }
  response.writeHead(status, { 'Content-Type': 'application/json', ...headers })
  response.end(JSON.stringify(value))
})

pool.query(fs.readFileSync('migration.sql', 'utf8')).then(
  () => server.listen(process.env.PORT, '127.0.0.1'),
  (e) => {
    console.error(`${e.message} (SQLSTATE ${e.code})`)
    process.exit(1)
  })

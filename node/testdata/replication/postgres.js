// Subscribes to a publication with sql.subscribe of the npm package postgres, and prints a line of
// JSON for each change until stdin is closed. Usage: node postgres.js URL PUBLICATION
const { pathToFileURL } = require('url')
const [url, publications] = process.argv.slice(2)

async function main() {
  const { default: loaded } = await import(pathToFileURL(require.resolve('postgres')))
  const postgres = loaded.default || loaded
  const sql = postgres(url, { publications, onnotice: () => {} })
  const say = x => process.stdout.write(JSON.stringify(x) + '\n')
  await sql.subscribe('*', (row, { command, relation, key, old }) =>
    say({ command, relation: relation.schema + '.' + relation.table, row, key, old }),
  () => say({ command: 'subscribed' }))
  process.stdin.on('end', () => process.exit(0)).resume()
}

main().catch(e => {
  console.error(e)
  process.exit(1)
})

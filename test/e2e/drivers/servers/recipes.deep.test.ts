/** Builds applications from the code that docs/guides/client-options.md prints, and runs them in the labs that this code cures. */
import { readFileSync, symlinkSync, writeFileSync } from 'node:fs'
import { basename, join } from 'node:path'
import { expect, it } from 'vitest'
import { describeWith, needs } from '../../../needs.ts'
import { freshFolder, ROOT, runBuilt } from '../../built-cli-runner.ts'

const LIBRARIES = join(ROOT, '.ci/recipe-libraries/node_modules')
const UNREPLICATED = join(import.meta.dirname, 'fixtures/unreplicated-write.md')
const SECTIONS = readFileSync(join(ROOT, 'docs/guides/client-options.md'), 'utf8').split(/^#+ /m)

const section = (heading) => SECTIONS.find((text) => text.startsWith(`${heading}\n`))
const block = (heading) => /```\w+\n([^`]*)```/.exec(section(heading))[1]

/** Returns the piece of code that begins with `start`, from a client's row. */
function printed(heading, client, start) {
  const row = section(heading)
    .split('\n')
    .find((line) => line.startsWith(`| ${client} |`))
  const code = [...row.matchAll(/`([^`]+)`/g)].map(([, text]) => text).find((text) => text.startsWith(start))
  if (code === undefined) throw new Error(`"${heading}" has no ${start} for ${client}`)
  return code
}

const nodeApp = (source) => `import { serve } from ${JSON.stringify(join(ROOT, 'labs/applications/serve.mjs'))}
const log = (error) => console.log(error.message)
${source}`

const nodePostgres = () =>
  nodeApp(`import { Pool } from 'pg'
const pool = ${printed('Writes hang', 'node-postgres', 'new Pool').replace('{', '{ connectionString: process.env.DATABASE_URL,')}
${printed('Crash', 'node-postgres', "pool.on('error'")}
${printed('Crash', 'node-postgres', "pool.on('connect'")}
async function save(id) {
  const client = await pool.connect()
  try {
    await client.query('BEGIN')
    await client.query('${printed('Doubled writes', 'node-postgres', 'INSERT').replace('…', 'INTO orders VALUES ($1)')}', [id])
    await client.query('COMMIT')
    ${printed('Exhausted pool', 'node-postgres', 'client.release()')}
  } catch (error) {
    ${printed('Read-only errors', 'node-postgres', 'client.release(true)')}
    throw error
  }
}
await pool.query('CREATE TABLE IF NOT EXISTS orders (id text PRIMARY KEY)')
serve({ save, list: async () => (await pool.query('SELECT id FROM orders')).rows.map(({ id }) => id) })`)

const ioredisClient = (options) => `new Redis(process.env.REDIS_URL, {
  ${printed('Writes hang', 'ioredis', 'connectTimeout')},
  ${printed('Read-only errors', 'ioredis', 'reconnectOnError')},
  ${printed('No new connection', 'ioredis', 'retryStrategy')},
  ${options}
}).on('error', log)`

const ioredis = (options = printed('Lost writes', 'ioredis', 'autoResend')) =>
  nodeApp(`import { Redis } from 'ioredis'
const redis = ${ioredisClient(options)}
async function save(id) {
  ${printed('Lost writes', 'ioredis', 'const [')}
  if (${printed('Lost writes', 'ioredis', 'replicas')}) throw new Error('no replica has the order')
}
serve({ save, list: () => redis.lrange('orders', 0, -1) })`)

const nodeRedisClient = () => `const url = process.env.REDIS_URL
${block('Replacing a node-redis client')}`

const nodeRedis = () =>
  nodeApp(`import { createClient } from '@redis/client'
${nodeRedisClient()}
const save = (id) => run(async (client) => {
  ${printed('Lost writes', 'node-redis', 'const [')}
  if (${printed('Lost writes', 'node-redis', 'replicas')}) throw new Error('no replica has the order')
})
serve({ save, list: () => run((client) => client.lRange('orders', 0, -1)) })`)

/** `take` waits for a job on a connection of its own. `send` runs any other command. */
const worker = (connect) =>
  nodeApp(`${connect}
serve({ save: (id) => send('RPUSH', 'todo', id), list: () => send('SMEMBERS', 'done') })
for (;;)
  try {
    await take()
    for (const id of await send('LRANGE', 'doing', '0', '-1')) await send('SADD', 'done', id).then(() => send('LREM', 'doing', '0', id))
  } catch (error) {
    log(error)
    await new Promise((resolve) => setTimeout(resolve, 100))
  }`)

const ioredisWorker = () =>
  worker(`import { Redis } from 'ioredis'
const [redis, blocking] = [${ioredisClient('')}, ${ioredisClient('')}]
const send = (...words) => redis.call(...words)
const take = () => blocking.${printed('Stalled worker', 'ioredis', 'blmove')}`)

const nodeRedisWorker = () =>
  worker(`import { createClient } from '@redis/client'
function runner() {
${nodeRedisClient()}
return run
}
const [run, runBlocking] = [runner(), runner()]
const send = (...words) => run((client) => client.sendCommand(words))
const take = () => runBlocking((client) => client.${printed('Stalled worker', 'node-redis', 'blMove')})`)

const sqlAlchemy = (level = 'READ COMMITTED', listener = block('A read-only listener for SQLAlchemy')) => `import os, socket, threading
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer
from sqlalchemy import Column, MetaData, Table, Text, create_engine, event
from sqlalchemy.dialects.postgresql import insert

engine = create_engine(
    os.environ["DATABASE_URL"], isolation_level="${level}",
    ${printed('Writes hang', 'SQLAlchemy', 'connect_args')}, ${printed('Exhausted pool', 'SQLAlchemy', 'pool_timeout')})
${block('A deadline for SQLAlchemy')}
${listener}
orders = Table("orders", MetaData(), Column("id", Text, primary_key=True))
orders.create(engine, checkfirst=True)

class Orders(BaseHTTPRequestHandler):
    def answer(self, statement):
        try:
            ${printed('Exhausted pool', 'SQLAlchemy', 'with engine')}
                result = connection.execute(statement)
                status, body = 200, "\\n".join(row[0] for row in result) if result.returns_rows else "saved"
        except Exception as error:
            status, body = 500, str(error)
        self.send_response(status)
        self.end_headers()
        self.wfile.write(body.encode())

    def do_POST(self):
        id = self.path.split("/")[-1]
        self.answer(${printed('Doubled writes', 'SQLAlchemy', 'insert(')})

    def do_GET(self):
        self.answer(orders.select())

    def log_message(self, *_):
        pass

ThreadingHTTPServer.request_queue_size = 512
ThreadingHTTPServer(("127.0.0.1", int(os.environ["PORT"])), Orders).serve_forever()
`

/** `RECIPE_PYTHON` names another interpreter, such as one with psycopg 3. */
async function outcome(context, source, lab, keys = {}) {
  const dir = freshFolder()
  const isPython = source.startsWith('import os')
  needs(isPython ? 'sqlalchemy' : 'recipe-libraries', context)
  const start = isPython ? [process.env.RECIPE_PYTHON ?? '/usr/bin/python3', 'app.py'] : ['node', 'app.mjs']
  symlinkSync(LIBRARIES, join(dir, 'node_modules'))
  writeFileSync(join(dir, start[1]), source)
  writeFileSync(join(dir, 'app.yaml'), JSON.stringify({ start, write: 'POST /orders/{id}', read: 'GET /orders', ...keys }))
  const { code, out, err } = await runBuilt(['run', lab, '--app-file', 'app.yaml', '--json', 'result.json'], '', dir)
  const [suite] = JSON.parse(readFileSync(join(dir, 'result.json'), 'utf8')).suites
  const failedChecks = suite.checks.filter(({ verdict }) => verdict === 'invalid').map(({ name }) => name)
  return { code, failedChecks, recovered: suite.recovered, output: out + err }
}

function passes(name, source, labs, keys = {}) {
  it.concurrent.for(labs.map((lab) => [basename(lab), lab]))(`${name} passes %s`, async ([, lab], context) => {
    const { code, output } = await outcome(context, source(), lab, keys)
    expect(code, output).toBe(0)
  })
}

const inSuite = (store, ...labs) => labs.map((lab) => `failovers/${store}/${lab}`)

describeWith('postgres', 'the recipes for PostgreSQL', () => {
  const labs = inSuite('postgres', '1-crash', '3-hang', '4-demotion', '6-resets', '7-lost-reply')
  passes('node-postgres', nodePostgres, labs)
  passes('SQLAlchemy', sqlAlchemy, labs)
  passes('serializable SQLAlchemy', () => sqlAlchemy('SERIALIZABLE'), inSuite('postgres', '4-demotion'))

  it('SQLAlchemy never recovers from a demotion without its listener', async (context) => {
    expect(await outcome(context, sqlAlchemy('READ COMMITTED', ''), 'failovers/postgres/4-demotion')).toMatchObject({
      code: 1,
      recovered: 'no',
    })
  })
})

describeWith('redis', 'the recipes for Redis', () => {
  const labs = [UNREPLICATED, ...inSuite('redis', '3-hang', '4-demotion', '7-lost-reply', '8-all-down')]
  passes('ioredis', ioredis, labs)
  passes('node-redis', nodeRedis, labs)
  passes("ioredis's worker", ioredisWorker, inSuite('redis', '3-hang', '4-demotion'), { worker: true })
  passes("node-redis's worker", nodeRedisWorker, inSuite('redis', '3-hang', '4-demotion'), { worker: true })

  it('ioredis loses a write if it sends WAIT again', async (context) => {
    expect(await outcome(context, ioredis(''), UNREPLICATED)).toMatchObject({ code: 1, failedChecks: ['nothing-lost'] })
  })
})

// The lab's client for MariaDB: single keys, and transactions that append to lists. Each runs at REPEATABLE READ, the default.
import { createInterface } from 'node:readline'
import { Connection } from './connection.mjs'

const ER_CHECKREAD = 1020
/**
 * At a commit, Galera reports a failed certification with this error. It also does so if it has lost its connection to the cluster while
 * another transaction was aborting this one (`certify_commit` in wsrep-lib). That write may have reached the other nodes.
 */
const ER_LOCK_DEADLOCK = 1213
const connections = new Map()

/** Hexadecimal digits need no escapes. */
const literal = (text) => `x'${Buffer.from(text).toString('hex')}'`

async function runStep(connection, [f, list, element]) {
  if (f === 'append') {
    await connection.query(`INSERT INTO lists VALUES (${list}, '${element}') ON DUPLICATE KEY UPDATE v = CONCAT(v, ',${element}')`)
    return [f, list, element]
  }
  const text = await connection.query(`SELECT v FROM lists WHERE k = ${list}`)
  return [f, list, text?.split(',').map(Number) ?? []]
}

/** Calls `onCommit` before the statement after which a write may have taken effect. */
async function perform(connection, { f, key, value }, onCommit) {
  if (f === 'get') return connection.query(`SELECT v FROM kv WHERE k = ${literal(key)}`)
  if (f === 'put') {
    onCommit()
    return connection.query(`INSERT INTO kv VALUES (${literal(key)}, ${literal(value)}) ON DUPLICATE KEY UPDATE v = VALUES(v)`)
  }
  await connection.query('BEGIN')
  const steps = []
  for (const step of value) steps.push(await runStep(connection, step))
  onCommit()
  await connection.query('COMMIT')
  return steps
}

async function answer(request) {
  const { address, timeout_ms } = request
  const isNew = !connections.get(address)?.isOpen
  if (isNew) connections.set(address, new Connection(address))
  const connection = connections.get(address)
  const timer = setTimeout(() => connection.close(new Error('no answer in time')), timeout_ms)
  let mayHaveCommitted = false
  try {
    if (isNew) await connection.logIn('lab', process.env.SPLITBRAIN_PASSWORD, 'lab')
    return { type: 'ok', value: await perform(connection, request, () => (mayHaveCommitted = true)) }
  } catch (error) {
    // The server rolls back the transaction of a closed connection.
    connection.close()
    const isRolledBack = error.errno === ER_CHECKREAD || (error.errno === ER_LOCK_DEADLOCK && !mayHaveCommitted)
    if (isRolledBack) return { type: 'fail', error: 'conflict' }
    return { type: mayHaveCommitted ? 'info' : 'fail', error: error.message }
  } finally {
    clearTimeout(timer)
  }
}

for await (const line of createInterface({ input: process.stdin })) console.log(JSON.stringify(await answer(JSON.parse(line))))
for (const connection of connections.values()) connection.close()

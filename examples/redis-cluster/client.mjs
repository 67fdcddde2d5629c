// The lab's client for Redis Cluster and Valkey Cluster. Usage: node client.mjs [REPLICAS_TO_WAIT_FOR]
import { createInterface } from 'node:readline'
import { Connection, ReplyError } from './connection.mjs'

const replicas = Number(process.argv[2] ?? 0)
/** Two nodes with different views of the cluster may send a client back and forth. */
const MAX_REDIRECTS = 4
/** With these errors the server has certainly not run the command. */
const REFUSALS = /^(MOVED|ASK|CLUSTERDOWN|LOADING|TRYAGAIN|NOAUTH|NOREPLICAS)\b/
const connections = new Map()

/** Sends a command to the node that has its key, and returns the reply with that node's connection. */
async function sendToOwner(address, words, timeLeft, redirects = 0, isAsking = false) {
  const connection = connections.get(address)?.isOpen ? connections.get(address) : new Connection(address)
  connections.set(address, connection)
  // A node that is importing a slot serves it only after ASKING. If this fails, the command fails too, and reports it.
  if (isAsking) connection.send(['ASKING'], timeLeft()).catch(() => {})
  try {
    return { connection, reply: await connection.send(words, timeLeft()) }
  } catch (error) {
    // MOVED and ASK mean that the node has not run the command, so sending it again cannot apply it twice.
    const [code, , owner] = error.message.split(' ')
    if (!['MOVED', 'ASK'].includes(code) || redirects === MAX_REDIRECTS) throw error
    return sendToOwner(owner, words, timeLeft, redirects + 1, code === 'ASK')
  }
}

async function perform({ f, key, value, address, timeout_ms }) {
  const deadline = Date.now() + timeout_ms
  const timeLeft = () => Math.max(1, deadline - Date.now())
  if (f === 'get') return { type: 'ok', value: (await sendToOwner(address, ['GET', key], timeLeft)).reply }
  const words = { put: ['SET', key, value], append: ['APPEND', key, value], del: ['DEL', key] }[f]
  const { connection } = await sendToOwner(address, words, timeLeft)
  if (replicas === 0) return { type: 'ok' }
  // The primary has applied the write by now, so no error of WAIT makes it a certain failure.
  const confirmed = await connection.send(['WAIT', replicas, Math.ceil(timeLeft() / 2)], timeLeft()).catch(() => 0)
  return Number(confirmed) >= replicas
    ? { type: 'ok' }
    : { type: 'info', error: `${confirmed} of ${replicas} replicas confirmed the write` }
}

function answerToError({ f }, error) {
  const isRefusal = error instanceof ReplyError && REFUSALS.test(error.message)
  // Without its slot and address, each MOVED or ASK counts as the same error.
  return { type: f === 'get' || isRefusal ? 'fail' : 'info', error: error.message.replace(/^(MOVED|ASK) .*/, '$1') }
}

for await (const line of createInterface({ input: process.stdin })) {
  const request = JSON.parse(line)
  console.log(JSON.stringify(await perform(request).catch((error) => answerToError(request, error))))
}
for (const connection of connections.values()) connection.close()

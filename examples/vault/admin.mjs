// What an operator does to Vault. Usage: node admin.mjs unseal HOST:PORT NODE | setup HOST:PORT NODES | get|post HOST:PORT PATH
import { existsSync, readFileSync, renameSync, writeFileSync } from 'node:fs'
import { setTimeout as sleep } from 'node:timers/promises'

const RETRY_MS = 300
const [task, address, argument] = process.argv.slice(2)
const { INIT_FILE, SPLITBRAIN_PASSWORD } = process.env

const readKeys = () => JSON.parse(readFileSync(INIT_FILE, 'utf8'))

async function call(method, path, body, token = SPLITBRAIN_PASSWORD) {
  const response = await fetch(`http://${address}/v1/${path}`, {
    method,
    body: JSON.stringify(body),
    headers: { 'x-vault-token': token },
    redirect: 'manual',
  })
  const text = await response.text()
  if (!response.ok) throw new Error(`${path}: ${response.status} ${text.trim()}`)
  return text === '' ? {} : JSON.parse(text)
}

/** The lab's time limit ends the attempts. Each new reason is printed, so that the lab can quote the last one. */
async function retry(attempt) {
  let lastReason
  for (;;) {
    try {
      return await attempt()
    } catch ({ message }) {
      if (message !== lastReason) console.error(`waiting: ${message}`)
      lastReason = message
    }
    await sleep(RETRY_MS)
  }
}

async function createKeys() {
  const { keys, root_token: rootToken } = await call('POST', 'sys/init', { secret_shares: 1, secret_threshold: 1 })
  // The other nodes are waiting for the file, and must not read a part of it.
  writeFileSync(`${INIT_FILE}.new`, JSON.stringify({ unsealKey: keys[0], rootToken }), { mode: 0o600 })
  renameSync(`${INIT_FILE}.new`, INIT_FILE)
}

const TASKS = {
  /** A node with an empty folder can be unsealed only after it has reached the leader. */
  async unseal(node) {
    if (node === 'n1' && !existsSync(INIT_FILE)) await createKeys()
    await retry(async () => {
      const { sealed } = await call('POST', 'sys/unseal', { key: readKeys().unsealKey })
      if (sealed) throw new Error('the node is still sealed')
    })
  },

  /** Makes the run's password a token, mounts the store, and waits until all nodes vote. */
  async setup(nodes) {
    const { rootToken } = readKeys()
    await retry(() => call('POST', 'auth/token/create-orphan', { id: SPLITBRAIN_PASSWORD, policies: ['root'] }, rootToken))
    await retry(() => call('POST', 'sys/mounts/kv', { type: 'kv' }))
    await retry(async () => {
      const { data } = await call('GET', 'sys/storage/raft/configuration')
      const voters = data.config.servers.filter(({ voter }) => voter).length
      if (voters < Number(nodes)) throw new Error(`only ${voters} of ${nodes} nodes vote`)
    })
  },

  get: (path) => call('GET', path),
  post: (path) => call('POST', path, {}),
}

await TASKS[task](argument).catch(({ message }) => {
  console.error(message)
  process.exitCode = 1
})

// What an operator does to etcd. Usage: node admin.mjs TASK HOST:PORT [PEER_URL [CONFIGURATION_FILE]]
import { readFileSync, writeFileSync } from 'node:fs'
import { call } from './gateway.mjs'

const [task, address, peerUrl, file] = process.argv.slice(2)
const ask = (path, body = {}, at = address) => call(at, path, body, 8000)
const linearizableRead = () => ask('kv/range', { key: btoa('any') })

/** The read makes the node catch up first, since it answers the list from its own state. */
async function findMember() {
  await linearizableRead()
  return (await ask('cluster/member/list')).members.find(({ peerURLs }) => peerURLs.includes(peerUrl))
}

const TASKS = {
  compact: async () => ask('kv/compaction', { revision: (await linearizableRead()).header.revision }),
  defragment: () => ask('maintenance/defragment'),
  async 'take-over'() {
    const { header } = await ask('maintenance/status')
    await ask('maintenance/transfer-leadership', { targetID: header.member_id }, process.env.SPLITBRAIN_LEADER_ADDRESS)
  },
  async remove() {
    const member = await findMember()
    if (member !== undefined) await ask('cluster/member/remove', { ID: member.ID })
  },
  async add() {
    if ((await findMember()) === undefined) await ask('cluster/member/add', { peerURLs: [peerUrl] })
    writeFileSync(file, readFileSync(file, 'utf8').replace('initial-cluster-state: new', 'initial-cluster-state: existing'))
  },
}

await TASKS[task]().catch(({ message }) => {
  console.error(message)
  process.exitCode = 1
})

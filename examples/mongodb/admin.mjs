// What an operator does to the replica set. Usage: node admin.mjs compact|remove|add HOST:PORT [MEMBER]
// Only the primary changes the members. The lab asks each node in turn until one succeeds.
import { runCommand } from './connection.mjs'

const [task, address, host] = process.argv.slice(2)

async function ask(command, $db = 'admin') {
  const reply = await runCommand(address, { ...command, $db }, 10_000)
  if (!reply.ok) throw new Error(reply.errmsg)
  return reply
}

/** Writes the configuration even if it stays the same, since only that shows that a majority has it. */
async function reconfigure(change) {
  const { _id, version, members, settings } = (await ask({ replSetGetConfig: 1 })).config
  const { electionTimeoutMillis, heartbeatIntervalMillis, catchUpTimeoutMillis } = settings
  await ask({
    replSetReconfig: {
      _id,
      version: version + 1,
      members: change(
        members.map((member) => ({ _id: member._id, host: member.host })),
        version,
      ),
      settings: { electionTimeoutMillis, heartbeatIntervalMillis, catchUpTimeoutMillis },
    },
    maxTimeMS: 8000,
  })
}

const TASKS = {
  compact: () => ask({ compact: 'keys', force: true, $readPreference: { mode: 'nearest' } }, 'lab'),
  remove: () => reconfigure((members) => members.filter((member) => member.host !== host)),
  async add() {
    const member = (await ask({ replSetGetStatus: 1 })).members.find(({ name }) => name === host)
    // The version only grows, so no id is used twice.
    if (member === undefined) await reconfigure((members, version) => [...members, { _id: members.length + version, host }])
    if (!['SECONDARY', 'PRIMARY'].includes(member?.stateStr)) throw new Error(`${host} has not copied the data yet`)
  },
}

await TASKS[task]().catch(({ message }) => {
  console.error(message)
  process.exitCode = 1
})

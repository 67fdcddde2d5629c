// Creates the stream `lab`, or with "kv" the stream of the bucket `lab`. Usage: node create-stream.mjs HOST:PORT NODES [kv]
import { setTimeout as delay } from 'node:timers/promises'
import { Connection } from './connection.mjs'

const [address, nodes, kind] = process.argv.slice(2)
/** A bucket is a stream that keeps the last message of each subject, and that any replica may read from. */
const BUCKET = { name: 'KV_lab', subjects: ['$KV.lab.>'], max_msgs_per_subject: 1, discard: 'new', allow_direct: true }
const stream = kind === 'kv' ? BUCKET : { name: 'lab', subjects: ['lab.*'] }
/** JetStream allows a stream at most five replicas. */
const config = { ...stream, storage: 'file', num_replicas: Math.min(Number(nodes), 5) }
const deadline = Date.now() + 20_000

// A new cluster refuses the stream until its leader has heard from all servers. Creating the same stream again is harmless.
for (;;) {
  const connection = new Connection(address)
  const { error } = await connection
    .request(`$JS.API.STREAM.CREATE.${stream.name}`, JSON.stringify(config), 2000)
    .catch(({ message }) => ({ error: { description: message } }))
  connection.close()
  if (!error) break
  if (Date.now() > deadline) throw new Error(`cannot create the stream: ${error.description}`)
  await delay(100)
}

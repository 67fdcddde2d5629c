// The lab's client for the key-value store of NATS JetStream. Usage: node kv-client.mjs READS
//   confirmed  a read writes its value back, on condition that it is still the newest. Only this is linearizable
//   leader     a read asks the stream's leader
//   direct     a read asks any replica, as the NATS libraries do
import { createInterface } from 'node:readline'
import { Connection } from './connection.mjs'

const reads = process.argv[2]
/** JetStream's error codes. */
const NO_MESSAGE = 10037
/** Newer servers answer the second while another write to the key is under way. */
const WRONG_LAST_SEQUENCE = [10071, 10164]
const connections = new Map()

/** The requests of one operation, to one key and one server. */
class Key {
  /** Whether a write is under way whose value the key did not have before. */
  mayHaveChanged = false
  #connection
  #subject
  #deadline

  constructor({ key, address, timeout_ms }) {
    if (!connections.get(address)?.isOpen) connections.set(address, new Connection(address))
    this.#connection = connections.get(address)
    // A key may have dots, spaces and wildcards, which a subject may not.
    this.#subject = `$KV.lab.k${Buffer.from(key).toString('hex')}`
    this.#deadline = Date.now() + timeout_ms
  }

  get #leftMs() {
    return this.#deadline - Date.now()
  }

  async readAtLeader() {
    const query = JSON.stringify({ last_by_subj: this.#subject })
    const { error, message } = await this.#connection.request('$JS.API.STREAM.MSG.GET.KV_lab', query, this.#leftMs)
    if (error?.err_code === NO_MESSAGE) return { value: null, sequence: 0 }
    if (error) throw new Error(error.description)
    return { value: JSON.parse(Buffer.from(message.data, 'base64').toString()), sequence: message.seq }
  }

  async readAtAnyReplica() {
    const reply = await this.#connection.requestText(`$JS.API.DIRECT.GET.KV_lab.${this.#subject}`, '', this.#leftMs)
    const [head, body] = reply.split('\r\n\r\n')
    const [status] = head.split('\r\n')
    if (status.startsWith('NATS/1.0 404')) return null
    if (status !== 'NATS/1.0') throw new Error(status)
    return JSON.parse(body)
  }

  /** Resolves to false if `sequence` is given, and is no longer that of the key's last message. */
  async write(value, sequence) {
    const headers = sequence === undefined ? {} : { 'Nats-Expected-Last-Subject-Sequence': sequence }
    const { error } = await this.#connection.request(this.#subject, JSON.stringify(value), this.#leftMs, headers)
    if (WRONG_LAST_SEQUENCE.includes(error?.err_code)) return false
    if (error) throw new Error(error.description)
    return true
  }

  /** Replaces the value by what `change` makes of it, and resolves to the old value. */
  async update(change) {
    while (this.#leftMs > 0) {
      const { value, sequence } = await this.readAtLeader()
      const changed = change(value)
      if (changed === value && reads !== 'confirmed') return value
      this.mayHaveChanged = changed !== value
      if (await this.write(changed, sequence)) return value
      this.mayHaveChanged = false
    }
    throw new Error('other clients kept changing the key')
  }
}

async function perform({ f, value }, key) {
  if (f === 'get') return { type: 'ok', value: await (reads === 'direct' ? key.readAtAnyReplica() : key.update((same) => same)) }
  if (f === 'put') {
    key.mayHaveChanged = true
    await key.write(value)
    return { type: 'ok' }
  }
  const [expected, next] = value
  const found = await key.update((old) => (old === expected ? next : old))
  return found === expected ? { type: 'ok' } : { type: 'fail', error: 'conflict', value: found }
}

for await (const line of createInterface({ input: process.stdin })) {
  const request = JSON.parse(line)
  const key = new Key(request)
  const answer = await perform(request, key).catch(({ message }) => ({ type: key.mayHaveChanged ? 'info' : 'fail', error: message }))
  console.log(JSON.stringify(answer))
}
for (const connection of connections.values()) connection.close()

// The lab's client for NATS JetStream. A key is a subject: `append` publishes to it, and `get` joins all its messages.
import { createInterface } from 'node:readline'
import { Connection } from './connection.mjs'

/** JetStream's error code for "no message found". */
const NO_MESSAGE = 10037
const connections = new Map()

async function perform({ f, key, value, address, timeout_ms }) {
  const deadline = Date.now() + timeout_ms
  if (!connections.get(address)?.isOpen) connections.set(address, new Connection(address))
  const ask = (subject, body) => connections.get(address).request(subject, body, deadline - Date.now())
  // A key may have dots, spaces and wildcards, which a subject may not.
  const subject = `lab.k${Buffer.from(key).toString('hex')}`
  if (f === 'append') {
    const { error } = await ask(subject, value)
    if (error) throw new Error(error.description)
    return { type: 'ok' }
  }
  const parts = []
  for (let seq = 1; ;) {
    const { error, message } = await ask('$JS.API.STREAM.MSG.GET.lab', JSON.stringify({ seq, next_by_subj: subject }))
    if (error?.err_code === NO_MESSAGE) return { type: 'ok', value: parts.length === 0 ? null : parts.join('') }
    if (error) throw new Error(error.description)
    parts.push(Buffer.from(message.data ?? '', 'base64').toString())
    seq = message.seq + 1
  }
}

for await (const line of createInterface({ input: process.stdin })) {
  const request = JSON.parse(line)
  // After any error, a write may still have happened. Only a read is known to have had no effect.
  const answer = await perform(request).catch((error) => ({ type: request.f === 'get' ? 'fail' : 'info', error: error.message }))
  console.log(JSON.stringify(answer))
}
for (const connection of connections.values()) connection.close()

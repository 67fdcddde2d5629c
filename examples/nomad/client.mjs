// The lab's client for Nomad. A key is a variable with the one item "value". Usage: node client.mjs leader|stale
import { createInterface } from 'node:readline'

const readQuery = process.argv[2] === 'stale' ? '?stale' : ''

async function perform({ f, key, value, address, timeout_ms }) {
  // A key may have characters that the path of a variable may not.
  const url = `http://${address}/v1/var/k${Buffer.from(key).toString('hex')}`
  const signal = AbortSignal.timeout(timeout_ms)
  const response = await (f === 'get'
    ? fetch(url + readQuery, { signal })
    : fetch(url, { method: 'PUT', body: JSON.stringify({ Items: { value } }), signal }))
  const text = await response.text()
  if (f === 'get' && response.status === 404) return { type: 'ok', value: null }
  if (!response.ok) throw new Error(`${response.status} ${text.trim()}`)
  return f === 'get' ? { type: 'ok', value: JSON.parse(text).Items.value } : { type: 'ok' }
}

for await (const line of createInterface({ input: process.stdin })) {
  const request = JSON.parse(line)
  const answer = await perform(request).catch(({ cause, message }) => {
    // After an error a write may still have happened, unless its connection was refused.
    const hadNoEffect = request.f === 'get' || cause?.code === 'ECONNREFUSED'
    return { type: hadNoEffect ? 'fail' : 'info', error: cause?.code ?? message }
  })
  console.log(JSON.stringify(answer))
}

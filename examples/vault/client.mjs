// The client of vault.yaml: get and put on a key-value engine of version 1. Usage: node client.mjs TOKEN
import { createInterface } from 'node:readline'

const [token] = process.argv.slice(2)

async function perform({ f, key, value, address, timeout_ms }) {
  const isRead = f === 'get'
  const response = await fetch(`http://${address}/v1/kv/${encodeURIComponent(key)}`, {
    method: isRead ? 'GET' : 'POST',
    body: isRead ? undefined : JSON.stringify({ value }),
    headers: { 'x-vault-token': token },
    // A standby forwards requests itself. To follow its redirect would be a retry.
    redirect: 'manual',
    signal: AbortSignal.timeout(timeout_ms),
  })
  const text = await response.text()
  if (response.ok) return isRead ? { type: 'ok', value: JSON.parse(text).data.value } : { type: 'ok' }
  // A missing mount is a 404 too, but with an error.
  if (isRead && response.status === 404 && text.includes('"errors":[]')) return { type: 'ok', value: null }
  // Even "Vault is sealed" leaves a write open, since the node may have sealed itself in the middle of it.
  return { type: isRead ? 'fail' : 'info', error: `${response.status} ${text.trim()}` }
}

for await (const line of createInterface({ input: process.stdin })) {
  const request = JSON.parse(line)
  const answer = await perform(request).catch(({ cause, message }) => {
    const changedNothing = request.f === 'get' || cause?.code === 'ECONNREFUSED'
    return { type: changedNothing ? 'fail' : 'info', error: cause?.code ?? message }
  })
  console.log(JSON.stringify(answer))
}

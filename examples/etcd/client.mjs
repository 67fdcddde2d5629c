// The lab's client for etcd.
import { createInterface } from 'node:readline'
import { call } from './gateway.mjs'

const encode = (text) => Buffer.from(text).toString('base64')
const textOf = ({ kvs }) => (kvs === undefined ? null : Buffer.from(kvs[0].value ?? '', 'base64').toString())

async function perform({ f, key: name, value, address, timeout_ms }) {
  const key = encode(name)
  const ask = (path, body) => call(address, path, body, timeout_ms)
  if (f === 'get') return { type: 'ok', value: textOf(await ask('kv/range', { key })) }
  if (f === 'put') return ask('kv/put', { key, value: encode(value) }).then(() => ({ type: 'ok' }))
  if (f === 'del') return ask('kv/deleterange', { key }).then(() => ({ type: 'ok' }))
  const [old, next] = value
  const compare = old === null ? { key, target: 'VERSION', version: 0 } : { key, target: 'VALUE', value: encode(old) }
  const write = next === null ? { request_delete_range: { key } } : { request_put: { key, value: encode(next) } }
  const answer = await ask('kv/txn', { compare: [compare], success: [write], failure: [{ request_range: { key } }] })
  return answer.succeeded ? { type: 'ok' } : { type: 'fail', error: 'conflict', value: textOf(answer.responses[0].response_range) }
}

for await (const line of createInterface({ input: process.stdin })) {
  const request = JSON.parse(line)
  const answerTo = (error) => ({
    type: request.f === 'get' || error.code === 'ECONNREFUSED' ? 'fail' : 'info',
    error: error.name === 'AbortError' ? 'no answer in time' : (error.code ?? error.message),
  })
  console.log(JSON.stringify(await perform(request).catch(answerTo)))
}

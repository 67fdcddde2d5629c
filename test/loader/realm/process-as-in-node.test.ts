import { describe, expect, it } from 'vitest'
import { everyNth } from '../../quick-tier.ts'
import { enginesFor } from '../engines.ts'
import { itMatchesNode, resultInRole } from './same-as-node.ts'

describe('process and console in an object role', () => {
  itMatchesNode([
    [
      'listeners take rejections and exceptions',
      `const seen = [], first = Promise.reject(new Error('a')), onRejection = (reason, promise) => seen.push([reason.message, promise === first])
      process.on('unhandledRejection', onRejection).on('uncaughtException', (error, origin) => seen.push([error.message, origin]))
      Promise.reject(new Error('b'))
      await sleep(1)
      process.off('unhandledRejection', onRejection)
      Promise.reject(new Error('c'))
      await sleep(1)
      setTimeout(() => { throw new Error('d') }, 1)
      await sleep(5)
      return seen`,
    ],
    [
      'a write calls back',
      `const log = [], written = Promise.all([[], ['utf8']].map((more) => new Promise((done) => process.stderr.write('', ...more, () => done(log.push('written'))))))
      log.push('returned')
      await written
      return log`,
    ],
    [
      'a Console writes to its stream',
      `const { Console } = require('console'), lines = []
      const own = new Console(new (require('stream').Writable)({ write(chunk, _, done) { lines.push(String(chunk)); done() } }))
      own.log('%s!', 'a', { b: 1 })
      return [lines, own instanceof Console, console.Console === Console]`,
    ],
    [
      "Node's functions are functions",
      `class Callable extends Function {}
      return [require('crypto').randomUUID, Date.now, setTimeout, URL, require('path').join, () => {}, {}].map((one) => [one instanceof Function, one instanceof Callable])`,
    ],
  ])

  it.each(
    everyNth(2, [
      ["process.on('uncaughtException', () => process.exit(1)); setTimeout(() => { throw new Error('the cause') })", /the cause/],
      ["process.on('unhandledRejection', () => process.exit(1)); Promise.reject(new Error('the cause'))", /the cause/],
      ["process.on('unhandledRejection', (reason) => { throw reason }); Promise.reject(new Error('the cause'))", /the cause/],
      ["process.on('uncaughtException', () => {}); setTimeout(() => me.assert(false, 'my rule'))", /my rule/],
    ]),
  )('the step still fails after %s', async (body, why) => {
    await expect(resultInRole(`${body}; await sleep(5); return 1`)).rejects.toThrow(why)
  })
})

describe('the keys of node:crypto in an object role', () => {
  const KEYS = `const crypto = require('crypto'), data = Buffer.from('a')
    const pairs = [['ed25519'], ['ec', { namedCurve: 'P-256' }], ['rsa', { modulusLength: 1024 }]].map((args) => crypto.generateKeyPairSync(...args));`

  itMatchesNode([
    [
      'they sign and are encoded',
      `${KEYS} const pem = crypto.generateKeyPairSync('x25519', { publicKeyEncoding: { type: 'spki', format: 'pem' } })
      const verifies = (hash, { publicKey, privateKey }) => crypto.verify(hash, data, publicKey, crypto.sign(hash, data, privateKey))
      return [pairs.map(({ publicKey }) => [publicKey.type, publicKey.asymmetricKeyType]), verifies(null, pairs[0]), verifies('sha256', pairs[2]),
        crypto.createSign('sha256').update(data).sign(pairs[2].privateKey, 'hex').length, pem.publicKey.length, pem.privateKey.type,
        crypto.generateKeySync('aes', { length: 128 }).symmetricKeySize]`,
    ],
  ])

  it.each([
    ["crypto.createECDH('prime256v1').generateKeys('hex')", 'unknown'],
    [
      "crypto.sign('sha256', Buffer.of(1), crypto.generateKeyPairSync('ec', { namedCurve: 'P-256' }).privateKey).toString('hex')",
      'unknown',
    ],
    ["typeof crypto.createECDH('prime256v1').generateKeys('hex')", 'valid'],
  ])('a run that emits %s is %s', async (value, verdict) => {
    const { sim } = await enginesFor({
      'a.ts': `import { protocol } from 'splitbrain/protocol'; import crypto from 'node:crypto'
        const p = protocol(), create = (me) => me.emit('key', { value: ${value} })
        export default p.define({ roles: { n1: p.objectRole({}, { create, request: () => null }) }, operations: [] })`,
    })
    const { outcome, refusal } = sim(1)
    expect([outcome, refusal?.why.split(': ')[0]]).toEqual([verdict, verdict === 'valid' ? undefined : 'a.ts:2'])
  })

  it('they repeat with the seed', async () => {
    const body = `${KEYS} return [...pairs.map(({ publicKey }) => publicKey), crypto.generateKeySync('hmac', { length: 64 })].map((key) => key.export({ format: 'jwk' }))`
    expect(await resultInRole(body)).toEqual(await resultInRole(body))
  })
})

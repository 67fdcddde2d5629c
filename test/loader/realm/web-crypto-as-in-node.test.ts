import { generateKeyPairSync } from 'node:crypto'
import { describe, expect, it } from 'vitest'
import { quickOr } from '../../quick-tier.ts'
import { itMatchesNode, resultInRole } from './same-as-node.ts'

const RSA_KEY = generateKeyPairSync('rsa', { modulusLength: 1024 }).privateKey.export({ format: 'jwk' })
const HELPERS = `const { subtle } = crypto, node = require('crypto'), { promisify } = require('util')
  const hex = (bytes) => Buffer.from(bytes).toString('hex'), data = Buffer.from('a message of more than two blocks of AES')
  const secret = (algorithm, usages, extractable = false) => subtle.importKey('raw', Buffer.alloc(32, 7), algorithm, extractable, usages)
  const failure = async (work) => { try { await work(); return 'no error' } catch (error) { return error.name } }
  const rsa = ${JSON.stringify(RSA_KEY)}, rsaPublic = { kty: 'RSA', n: rsa.n, e: rsa.e }
  const rsaKey = (jwk, name, usage) => subtle.importKey('jwk', jwk, { name, hash: 'SHA-256' }, true, [usage])
`
const programs = {
  HMAC: `const key = await secret({ name: 'hmac', hash: 'SHA-384' }, ['sign', 'verify'], true), mac = await subtle.sign('HMAC', key, data)
    return [hex(mac), await subtle.verify('HMAC', key, mac, data), await subtle.verify('HMAC', key, data, data), key.algorithm, key.type, String(key),
      await subtle.exportKey('jwk', key), key instanceof CryptoKey, crypto instanceof Crypto, require('util').types.isCryptoKey(key), structuredClone(key).usages]`,
  AES: `const results = [], iv = Buffer.alloc(16, 255)
    for (const algorithm of [{ name: 'AES-GCM', iv, additionalData: data, tagLength: 96 }, { name: 'AES-CBC', iv }, { name: 'AES-CTR', counter: iv, length: 8 }, { name: 'AES-CTR', counter: iv, length: 128 }]) {
      const key = await secret(algorithm.name, ['encrypt', 'decrypt']), sealed = await subtle.encrypt(algorithm, key, data)
      results.push(hex(sealed), hex(await subtle.decrypt(algorithm, key, sealed)), await failure(() => subtle.decrypt(algorithm, key, data)))
    }
    return results`,
  'derived and wrapped keys': `const options = { hash: 'SHA-256', salt: data, info: data, iterations: 3 }
    const wrapper = await subtle.deriveKey({ name: 'PBKDF2', ...options }, await secret('PBKDF2', ['deriveKey']), { name: 'AES-KW', length: 128 }, false, ['wrapKey', 'unwrapKey'])
    const wrapped = await subtle.wrapKey('raw', await secret('AES-GCM', ['encrypt'], true), wrapper, 'AES-KW')
    return [hex(wrapped), await subtle.exportKey('jwk', await subtle.unwrapKey('raw', wrapped, wrapper, 'AES-KW', 'AES-CBC', true, ['decrypt'])),
      hex(await subtle.deriveBits({ name: 'HKDF', ...options }, await secret('HKDF', ['deriveBits']), 64))]`,
  'signatures that OpenSSL accepts': `const results = []
    for (const algorithm of [{ name: 'Ed25519' }, ...${quickOr("['P-256']", "['P-256', 'P-384', 'P-521']")}.flatMap((namedCurve) => ['SHA-256', 'SHA-512'].map((hash) => ({ name: 'ECDSA', namedCurve, hash })))]) {
      const { privateKey, publicKey } = await subtle.generateKey(algorithm, true, ['sign', 'verify'])
      const again = async (format, key) => subtle.importKey(format, await subtle.exportKey(format, key), algorithm, true, key.usages)
      const signature = await subtle.sign(algorithm, await again('pkcs8', await again('jwk', privateKey)), data)
      results.push(publicKey.algorithm, publicKey.usages, await subtle.verify(algorithm, await again('raw', await again('spki', publicKey)), signature, data),
        await subtle.verify(algorithm, publicKey, signature, data.subarray(1)),
        node.verify(algorithm.hash ?? null, data, { key: node.KeyObject.from(publicKey), dsaEncoding: 'ieee-p1363' }, Buffer.from(signature)))
    }
    return results`,
  'key agreement': `const results = []
    for (const algorithm of [{ name: 'ECDH', namedCurve: 'P-256' }, { name: 'X25519' }]) {
      const [a, b] = await Promise.all([1, 2].map(() => subtle.generateKey(algorithm, false, ['deriveBits'])))
      const agree = async (own, peer) => hex(await subtle.deriveBits({ name: algorithm.name, public: peer.publicKey }, own.privateKey, 128))
      results.push(await agree(a, b) === await agree(b, a), await agree(a, b) === await agree(a, a), (await agree(a, b)).length)
    }
    return results`,
  RSA: `const name = 'RSASSA-PKCS1-v1_5', key = await rsaKey(rsaPublic, name, 'verify'), signature = await subtle.sign(name, await rsaKey(rsa, name, 'sign'), data)
    const pss = node.sign('sha256', data, { key: rsa, format: 'jwk', padding: node.constants.RSA_PKCS1_PSS_PADDING, saltLength: 32 })
    const sealed = node.publicEncrypt({ key: node.createPublicKey({ key: rsaPublic, format: 'jwk' }), oaepHash: 'sha256' }, data)
    return [hex(signature), await subtle.verify(name, key, signature, data), key.algorithm, await subtle.exportKey('jwk', key),
      await subtle.verify({ name: 'RSA-PSS', saltLength: 32 }, await rsaKey(rsaPublic, 'RSA-PSS', 'verify'), pss, data),
      hex(await subtle.decrypt('RSA-OAEP', await rsaKey(rsa, 'RSA-OAEP', 'decrypt'), sealed))]`,
  'RSA keys and paddings that OpenSSL accepts': `const results = []
    for (const modulusLength of ${quickOr('[1025]', '[1024, 1025]')}) {
      const generate = (name, usages) => subtle.generateKey({ name, modulusLength, publicExponent: Uint8Array.of(1, 0, 1), hash: 'SHA-256' }, true, usages)
      const signer = await generate('RSA-PSS', ['sign', 'verify']), pss = { name: 'RSA-PSS', saltLength: 32 }
      const sealer = await generate('RSA-OAEP', ['encrypt', 'decrypt']), oaep = { name: 'RSA-OAEP', label: data }
      results.push(signer.publicKey.algorithm, await subtle.verify(pss, signer.publicKey, await subtle.sign(pss, signer.privateKey, data), data),
        hex(await subtle.decrypt(oaep, sealer.privateKey, await subtle.encrypt(oaep, sealer.publicKey, data))),
        await failure(() => subtle.encrypt(oaep, sealer.publicKey, Buffer.alloc(64))))
    }
    return results`,
  'wrong uses': `const key = await secret('AES-CBC', ['encrypt'])
    return Promise.all([() => subtle.decrypt({ name: 'AES-CBC', iv: Buffer.alloc(16) }, key, data), () => subtle.encrypt({ name: 'AES-CBC', iv: data }, key, data),
      () => secret('AES-CBC', ['sign']), () => secret('AES-CBC', []), () => secret('ROT13', ['sign']), () => secret('HMAC', ['sign']), () => subtle.digest('none', data),
      () => subtle.importKey('raw', data, 'AES-GCM', true, ['encrypt']), () => subtle.importKey('spki', data, 'Ed25519', true, []),
      () => rsaKey({ ...rsa, alg: 'RS512' }, 'RSASSA-PKCS1-v1_5', 'sign'), () => subtle.sign('HMAC', {}, data),
      async () => Promise.reject({ name: await failure(() => subtle.exportKey('raw', key)) === 'no error' })].map(failure))`,
  'callbacks of node:crypto': `return [hex(await promisify(node.pbkdf2)('a', 'b', 2, 8, 'sha1')), hex(await promisify(node.scrypt)('a', 'b', 8, { N: 16 })),
    hex(await promisify(node.hkdf)('sha256', 'a', 'b', 'c', 8)), await promisify(node.checkPrime)(7n), await failure(() => node.pbkdf2('a', 'b', -1, 8, 'sha1', () => {})),
    hex(await promisify(node.sign)('sha256', data, { key: rsa, format: 'jwk' }))]`,
}

describe('cryptography in an object role', () => {
  itMatchesNode(Object.entries(programs).map(([name, body]) => [name, HELPERS + body]))

  it('repeats keys and signatures for a seed', async () => {
    const body = `${HELPERS} const algorithm = { name: 'ECDSA', namedCurve: 'P-256', hash: 'SHA-256' }
      return hex(await subtle.sign(algorithm, (await subtle.generateKey(algorithm, false, ['sign'])).privateKey, data))`
    expect(await resultInRole(body)).toEqual(await resultInRole(body))
  })
})

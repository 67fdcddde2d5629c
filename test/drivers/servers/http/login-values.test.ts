import { expect, it } from 'vitest'
import { parseWrite } from '../../../../src/application/http-requests.ts'
import { parseLogin } from '../../../../src/application/login-steps.ts'
import { UnusableAnswer } from '../../../../src/drivers/servers/http/failures.ts'
import { printedValues, valueOfText } from '../../../../src/drivers/servers/http/login/kept-values.ts'
import { fillCommand, fillRequest } from '../../../../src/drivers/servers/http/request-values.ts'
import { parseSelector, RequestError } from '../../../../src/protocol/answer-statements.ts'
import { Secrets } from '../../../../src/secrets/secrets.ts'

const VALUES = new Map(Object.entries({ id: '1', token: 'a "b"&c', repo: 'me/shop' }))
const fill = (write: object) => fillRequest(parseWrite({ request: 'POST /{id}', ...write }, true), VALUES)

it('escapes a value for its place, and leaves other braces', () => {
  expect(fill({ request: 'POST /{repo}/{id}?r={repo}', headers: { A: '{token} {other}' } })).toMatchObject({
    path: '/me/shop/1?r=me%2Fshop',
    headers: { a: 'a "b"&c {other}' },
  })
  expect(JSON.parse(fill({ body: '{"t": "{token}", "o": "{other}"}' }).body ?? '')).toEqual({ t: 'a "b"&c', o: '{other}' })
  expect(new URLSearchParams(fill({ body: 'o[t]={token}' }).body ?? '').get('o[t]')).toBe('a "b"&c')
  expect(fill({ body: 'mutation { add(to: "{repo}"){repo} }' }).body).toBe('mutation { add(to: "me/shop"){ repo } }')
})

it('lets no value become shell code', () => {
  expect(fillCommand(`list {repo} "$token" | awk '{print}'`, VALUES)).toMatchObject({
    script: `list me/shop "$token" | awk '{print}'`,
    variables: { token: 'a "b"&c' },
  })
  expect(() => fillCommand('list {token}', VALUES)).toThrow(UnusableAnswer)
})

it('reads printed values, and keeps all digits of a large id', () => {
  expect([...printedValues('done\nA=1\r\nexport B="x y"\nA=b==\nC=\n')]).toEqual(Object.entries({ A: 'b==', B: 'x y' }))
  expect(valueOfText(parseSelector('id', '$.id'), '{"id": 1234567890123456789, "x": 0.12345678901234567}')).toBe('1234567890123456789')
})

it.each([
  [[]],
  ['./login.sh'],
  [{ request: 'POST /login', keep: '$.token' }],
  [{ request: 'POST /login', keep: { id: '$.id' } }],
  [{ request: 'POST /login', keep: { token: '/(/' } }],
  [{ request: 'POST /login', once: 'sometimes' }],
  [{ request: 'POST /login', expired: '401' }],
  [{ command: 'login', keep: { token: 'header A' } }],
  [{ command: 'login', request: 'POST /login' }],
])('refuses the login %j', (login) => {
  expect(() => parseLogin(login)).toThrow(RequestError)
})

it('masks a token that it was never given, by the length of a known one', () => {
  const [known, other] = ['a1'.repeat(12), 'b2'.repeat(12)]
  expect(new Secrets(null, [known]).mask(`${other} ${other}0 ${'x'.repeat(24)}`)).toBe(`SECRET ${other}0 ${'x'.repeat(24)}`)
})

it('masks overlapping secrets whole, and holds output back until a secret is known', async () => {
  const secrets = new Secrets(null, ['abcdef', 'defghi'])
  const shown: string[] = []
  await secrets.learn(async () => {
    secrets.whenKnown(() => shown.push(secrets.mask('abcdefghi, token')))
    secrets.add('token')
  })
  expect(shown).toEqual(['SECRET, SECRET'])
})

// biome-ignore-all lint/suspicious/noTemplateCurlyInString: the texts are lines of a .env file
import * as fc from 'fast-check'
import { expect, test } from 'vitest'
import { Credentials } from '../../src/secrets/credentials.ts'
import { envFileValues } from '../../src/secrets/env-file-values.ts'

function masked(file, printed) {
  const credentials = new Credentials({})
  credentials.addFromEnvFile(envFileValues(file))
  return credentials.mask(`saw ${printed} here`)
}

test.each([
  ['SMTP_PASSWORD=x7#Kq2mZr9vLp', 'x7#Kq2mZr9vLp'],
  ['API_SECRET="Hj4\\"pW9sXc2Ydk" # old', 'Hj4"pW9sXc2Ydk'],
  ['DB_PASSWORD: Tq8wLm3zRv5n', 'Tq8wLm3zRv5n'],
  ['export MAIL_LOGIN=p@ss!w0rd # mail', 'p@ss!w0rd'],
  ['PASSWORD=walrus', 'walrus'],
  ['PASSWORD=${CI_PASSWORD:-walrus}', 'walrus'],
  ['LOGIN=${CI_LOGIN:-"k3}Vd.6"}', 'k3}Vd.6'],
  ['LOGIN=$CI_LOGIN:-k3!Vd.6', 'k3!Vd.6'],
  ['LOGIN=k3!${A:-V}.${B:-6}', 'k3!V.6'],
  ['DB=postgres://shop:${PW:-k3!Vd.6}@${HOST:-localhost}/shop', 'k3!Vd.6'],
])('%s is masked without its name', (line, printed) => {
  expect(masked(line, printed)).toBe('saw SECRET here')
})

test('a harmless value stays', () => {
  expect(masked('MODE="production" # x1\nAUTH_HEADER=Cookie', 'production Cookie')).toBe('saw production Cookie here')
})

test('a harmless default stays', () => {
  const file = 'PORT=${P:-6379}\nSECRET_URL=http://${HOST:-localhost}/x\nA=${B:?required-here}'
  expect(masked(file, '6379 localhost required-here')).toBe('saw 6379 localhost required-here here')
})

test('a default is masked whole, with any operator, depth, quotes and comment', async () => {
  const operators = fc.array(fc.constantFrom(':-', '-', ':=', '=', ':+', '+'), { minLength: 1, maxLength: 4 })
  const middle = fc.string({ unit: fc.constantFrom(...'aZ7 !#%&*+,-./:;=?@^_~{') })
  const quote = fc.constantFrom('', '"', "'")
  await fc.assert(
    fc.property(operators, middle, quote, quote, fc.constantFrom('', ' # note', '\r'), (nested, text, inner, outer, end) => {
      const secret = `z!q${text}q!z`
      const value = nested.reduce((inside, operator, at) => `\${V${at}${operator}${inside}}`, inner + secret + inner)
      expect(masked(`export LOGIN=${outer}${value}${outer}${end}\n`, secret)).toBe('saw SECRET here')
    }),
  )
})

test('a describing name excuses no other value', () => {
  expect(new Credentials({ AUTH_HEADER: 'Key z9-x8!', KEY_FILE: '/etc/key' }).mask('Key z9-x8! /etc/key')).toBe('SECRET /etc/key')
})

test('the raw value is masked, whatever it has', async () => {
  await fc.assert(
    fc.property(fc.string(), (middle) => {
      expect(masked(`A=zq1${middle}9qz`, `zq1${middle}9qz`)).not.toMatch(/zq1|9qz/)
    }),
  )
})

test.each(['"', '\\', ' ', '#', 'a', '${A:-', '${A:-}'])('a value of 100,000 times %j is read', (part) => {
  expect(envFileValues(`A="${part.repeat(100_000)}\nB=last`).at(-1)).toEqual({ name: 'B', value: 'last' })
})

import fc from 'fast-check'
import { expect, test } from 'vitest'
import { Credentials } from '../../../src/protocol/application/credentials.ts'
import { envFileValues } from '../../../src/protocol/application/env-file-values.ts'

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
])('%s is masked without its name', (line, printed) => {
  expect(masked(line, printed)).toBe('saw SECRET here')
})

test('a harmless value stays', () => {
  expect(masked('MODE="production" # x1\nAUTH_HEADER=Cookie', 'production Cookie')).toBe('saw production Cookie here')
})

test('a describing name excuses no other value', () => {
  expect(new Credentials({ AUTH_HEADER: 'Key z9-x8!', KEY_FILE: '/etc/key' }).mask('Key z9-x8! /etc/key')).toBe('SECRET /etc/key')
})

test('the raw value is masked, whatever it has', () => {
  fc.assert(
    fc.property(fc.string(), (middle) => {
      expect(masked(`A=zq1${middle}9qz`, `zq1${middle}9qz`)).not.toMatch(/zq1|9qz/)
    }),
  )
})

test.each(['"', '\\', ' ', '#', 'a'])('a value of 100,000 times %j is read', (part) => {
  expect(envFileValues(`A="${part.repeat(100_000)}\nB=last`).at(-1)).toEqual({ name: 'B', value: 'last' })
})

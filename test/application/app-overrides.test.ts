import { expect, it } from 'vitest'
import type { AppOverride } from '../../src/application/app-overrides.ts'
import { type AppSpec, appSpecOf } from '../../src/application/app-spec.ts'
import { parseLab } from '../../src/language/lab-file/lab-file-parser.ts'
import { etcd } from '../../src/modes/etcd/mode.ts'

const LAB = `---
mode: etcd
app:
  start: npm start
  env: { DB: "{DATABASE_URL}", POOL: 1 }
  write: { request: POST /orders, body: "{id}", headers: { X-Key: a } }
  read: GET /orders
---
~~~lab
> write
~~~
`
const option = (name: string, value: string): AppOverride => ({ name, value, isOption: true })

function specWith(...appSettings: AppOverride[]): AppSpec | null {
  const parsed = parseLab(LAB, 'lab.md', { modes: [etcd], appSettings })
  return parsed.ok ? appSpecOf(parsed.lab.runs[0]?.settings ?? {}) : null
}

it("adds the variables of each option to the lab's, or to those of a file that replaces them", () => {
  const options = [option('app-env', 'POOL=5'), option('app-env', '{"MODE": "a b"}')]
  expect(specWith(...options)?.env).toEqual({ DB: '{DATABASE_URL}', POOL: '5', MODE: 'a b' })
  expect(specWith({ name: 'app-env', value: '{"URL":"x"}' }, ...options)?.env).toEqual({ URL: 'x', POOL: '5', MODE: 'a b' })
})

it('drops all variables for none, and refuses a mistake', () => {
  expect(specWith(option('app-env', 'none'))?.env).toEqual({})
  expect(specWith(option('app-env', 'POOL'))).toBeNull()
})

it('adds keys to a request, and replaces it by another request', () => {
  const spec = specWith(option('app-write', '{"headers": {"X-More": "b"}}'), option('app-read', '{"within": "30s"}'))
  expect(spec?.write).toMatchObject({ path: '/orders', body: '{id}', headers: { 'X-Key': 'a', 'X-More': 'b' } })
  expect(spec?.read).toMatchObject({ source: { path: '/orders' }, catchUpMs: 30_000 })
  expect(specWith(option('app-write', 'PUT /o/{id}'))?.write).toMatchObject({ path: '/o/{id}', body: null })
})

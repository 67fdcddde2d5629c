import * as fc from 'fast-check'
import { expect, it } from 'vitest'
import { parseRead, parseWrite } from '../../src/application/http-requests.ts'
import { parseJsonPath } from '../../src/util/json-path.ts'

it.each([
  ['POST /orders', /needs \{id\}/],
  ['POST http://localhost/{id}', /without a host/],
  ['POST /{id}/{user}', /unknown placeholder \{user\}/],
  [{ request: 'POST /{id}', headers: { a: 'b\r\nc' } }, /takes headers/],
  [{ request: 'POST /{id}', success: { code: 200 } }, /expects "success" to have/],
  [{ request: 'POST /{id}', success: { json: '.a == 1 and .b' } }, /one JSON value/],
])('the write %j is refused', (given, why) => {
  expect(() => parseWrite(given)).toThrow(why)
})

it.each([
  [{ ids: '$..id' }, /expects ids to be a path/],
  [{ ids: '/(/' }, /cannot use ids/],
  [{ ids: '$', pages: { number: 'page' } }, /number of the first page/],
  [{ command: 'true' }, /has the unknown key request/],
])('a read with %j is refused', (given, why) => {
  expect(() => parseRead({ request: 'GET /', ...given })).toThrow(why)
})

it('a selection in GraphQL is no placeholder', () => {
  const bodyOf = (json: object): unknown => JSON.parse(parseWrite({ request: 'POST /', body: JSON.stringify(json) }).body ?? '')
  expect(bodyOf({ query: 'mutation{add(a:{id},b:")x{id}"){order{id}}}' })).toEqual({
    query: 'mutation{add(a:{id},b:")x{id}"){order{ id }}}',
  })
  expect(bodyOf({ query: 'order{id}' })).toEqual({ query: 'order{id}' })
})

it('a path means the same in JSONPath, jq and k6', async () => {
  const same = fc.property(fc.array(fc.option(fc.stringMatching(/^\w{1,5}$/)), { minLength: 1 }), (steps) => {
    const jsonPath = `$${steps.map((step) => (step === null ? '[*]' : `['${step}']`)).join('')}`
    const jq = steps.map((step) => `.${step ?? '[]'}`).join('')
    const k6 = steps.map((step) => step ?? '#').join('.')
    for (const text of [jsonPath, jq, k6]) expect(parseJsonPath(text)?.steps).toEqual(steps)
  })
  await fc.assert(same)
})

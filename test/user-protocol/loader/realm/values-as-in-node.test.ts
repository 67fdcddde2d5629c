import { describe } from 'vitest'
import { itMatchesNode } from './same-as-node.ts'

describe('values in an object role', () => {
  itMatchesNode([
    ['JSON gives ordinary objects', `await sleep(1); return require('util').isDeepStrictEqual(JSON.parse('{"a":[1]}'), { a: [1] })`],
  ])
})

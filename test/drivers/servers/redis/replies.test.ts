/** Tests the parsers for the replies of Redis. */
import * as fc from 'fast-check'
import { expect, test } from 'vitest'
import { countOnlineReplicas, hasLinkToPrimary, parseInfo } from '../../../../src/drivers/servers/redis/replies.ts'

test('parseInfo returns each field, and skips headings and empty lines', async () => {
  const fields = fc.uniqueArray(fc.tuple(fc.stringMatching(/^\w{1,9}$/), fc.string()), { selector: ([name]) => name })
  const property = fc.property(fields, (pairs) => {
    const text = pairs.map(([name, value]) => `# Part: ${name}\r\n${name}:${value}\r\n\r\n`).join('')
    expect([...parseInfo(text)]).toEqual(pairs)
  })
  await fc.assert(property, { numRuns: 50 })
})

test('a replica that is still synchronizing is not online', () => {
  expect(countOnlineReplicas(parseInfo('connected_slaves:2\r\nslave0:ip=a,state=online\r\nslave1:ip=b,state=wait_bgsave\r\n'))).toBe(1)
})

test.each([
  ['up', 2, true],
  ['up', 3, false],
  ['down', -1, false],
])('a link that is %s and was last used %i s ago counts: %s', (status, seconds, expected) => {
  expect(hasLinkToPrimary(parseInfo(`master_link_status:${status}\r\nmaster_last_io_seconds_ago:${seconds}\r\n`))).toBe(expected)
})

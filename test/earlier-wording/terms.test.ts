import { expect, test } from 'vitest'
import { displayedReason } from '../../src/language/answers/failure-reason-rewording.ts'
import { parseViewDirective } from '../../src/language/lab-file/view-directive.ts'
import { sharded } from '../../src/modes/sharded/mode.ts'
import { accepts } from '../language/printed-answers.ts'

test.each([
  ['map 1: 64 parts in 2 groups', 'map 1: 64 shards in 2 groups'],
  ['ok p7 and p8 are one part', 'ok p7 and p8 are one shard'],
  ['fail no-part: no part has k yet', 'fail no-part: no shard has k yet'],
  ['*needs a part like p7, not an empty text', 'fail refused: move P G needs a shard like p7, not an empty text'],
  ['*v0 down: no part can move', 'healthy: v0 down: no shard can move'],
  ['homes n2 n3 n4, then n1 n5', 'replicas n2 n3 n4, then n1 n5'],
  ['*each on its homes and nowhere else', 'ok 40 keys, each on its replicas and nowhere else'],
  ['*whose it is not: its homes are n1 n2', 'city is on n4, whose it is not: its replicas are n1 n2'],
  ['*all 3 homes linked everywhere*', 'healthy: all 3 replicas linked everywhere; can lose 2'],
  ['*ring partition 2/3 homes', 'worst key range 2/3 replicas'],
  ['*worst ring partition 2/3 replicas', 'worst key range 2/3 replicas'],
  ['*38 of 64 partitions lack copies*', 'predicted degraded: 38/64 key ranges lack copies; can lose 1 more'],
  ['*partitions are moving to n6', 'observed degraded: key ranges are moving to n6'],
  ['observed unhealthy: writes fail: *', 'observed unhealthy: writes should fail: no majority'],
  ['unhealthy: no answer to test reads in 2 s', "unhealthy: no answer to the lab's reads in 2 s"],
  ['degraded: n3 does not answer test reads', 'degraded: the lab cannot read through n3'],
  ['degraded: test reads wait for n1', "degraded: the lab's reads wait for n1"],
  ['* n3 keeps hints for n5, first for key cart', '+0.5 s n3 keeps a copy of key cart as a hint, until it reaches n5'],
  ['degraded: n1 n2 and 3 more do not answer test reads', 'degraded: the lab cannot read through n1 n2 and 3 more'],
  ['observed degraded: no answer through n3', 'observed degraded: the lab cannot read through n3'],
  ['observed degraded: the probe fails through n2 n4', 'observed degraded: the lab cannot read through n2 n4'],
  ['*: n9 is down; the probe fails through n1 n2 and 3 more', 'degraded: n9 is down; the lab cannot read through n1 n2 and 3 more'],
  ['degraded: the probe fails through n3', 'degraded: n1 is down; the lab cannot read through n3'],
  ['degraded: the probe waits for n1', "degraded: the lab's reads wait for n1"],
  ['unhealthy: no answer to the probe in 2 s', "unhealthy: no answer to the lab's reads in 2 s"],
  ['observed degraded: no answer through n2 n3', 'observed degraded: n2 n3 are down'],
  ['unhealthy  the cluster answers through no node (observed)', 'unhealthy  the cluster does not serve (observed)'],
  ['observed unhealthy: no answer through any node in 1 s', "observed unhealthy: no answer to the lab's reads in 1 s"],
  ['*are up; clients are served', 'observed healthy: all processes are up; the probe is answered'],
  ['*: links are cut; the probe is answered', 'observed degraded: n1 n2 are cut off from n3 n4 n5; the probe is answered'],
  ['*the primary cannot reach n3', 'observed degraded: the primary gets no answer from n3'],
  ['degraded: nodes stand in for n3', 'degraded: fallback nodes for n3'],
  ['degraded: stand-ins for n3', 'degraded: fallback nodes for n3'],
  ['degraded: fallback nodes for n3', 'degraded: strict quorum without n3'],
  ['degraded: stand-ins for n3', 'degraded: strict quorum without n3'],
  ['unhealthy: no majority (3 of 5)', 'unhealthy: no majority (needs 3 of 5)'],
  ['unhealthy: nobody reaches 3 of 5', 'unhealthy: no majority (needs 3 of 5)'],
  ['n1 and n2 share 4 partitions: *', 'n1 and n2 share 4 key ranges: 1 equal, 3 different'],
  ['partition  keys n1  keys n2', 'key range  keys n1  keys n2'],
  ['refused: cart has 2 homes, so no home 3', 'refused: cart has 2 replicas, so no replica 3'],
  ['refused: no node stands in for a home of city now', 'refused: city has no fallback node now'],
  ['*within each life of each node', 'holds: within each incarnation of each node'],
])('a lab that expects "%s" accepts the new term', async (expected, actual) => {
  expect(await accepts([expected], [actual])).toBe(true)
})

test.each([
  ['home', 'replica'],
  ['part', 'shard'],
  ['homes n1 n2 n3', 'replicas n1 n2 n4'],
])('"%s" does not match "%s"', async (expected, actual) => {
  expect(await accepts([expected], [actual])).toBe(false)
})

test('earlier line breaks and column widths still match, and other values do not', async () => {
  const before = [
    'homes n1 n2 n3; next in line n4 n5; n4 stands in for n2; n5 stands in for n3',
    'node  is      copy  value',
    'n1    home 1  ab12  Oslo',
    'n4    for n2  ab12  Oslo',
  ]
  const now = (value: string): string[] => [
    'replicas n1 n2 n3; next in line n4 n5; n4 is the fallback for n2; n5 is the',
    '  fallback for n3',
    'node  is         copy  value',
    'n1    replica 1  ab12  Oslo',
    `n4    for n2     ab12  ${value}`,
  ]
  expect(await accepts(before, now('Oslo'))).toBe(true)
  expect(await accepts(before, now('Bergen'))).toBe(false)
})

test.each([
  ['there is no part p99; shards shows all parts', 'there is no shard p99. To list the shards, type: shards'],
  [
    'with placement=round-robin each key is a part of its own',
    'cannot merge shards, because placement=round-robin keeps each key in its own shard. Merging works with placement=range',
  ],
  ['the part of this key is on its way to another group', 'the shard of this key is on its way to another group'],
])('"%s" is shown with the term shard, and still matches', async (sent, shown) => {
  expect(displayedReason({ name: 'sharded' }, sent)).toBe(shown)
  expect(await accepts([`fail refused: ${sent}`], [`fail refused: ${shown}`])).toBe(true)
})

test('the view shards is still available under its legacy name parts', async () => {
  expect(['view: shards', 'view: parts'].map((comment) => parseViewDirective(comment, [sharded]))).toEqual(['shards', 'shards'])
})

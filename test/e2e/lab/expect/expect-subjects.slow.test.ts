/** Tests each subject of `expect` in LANGUAGE §3, once where it holds and once where it fails. */
import { describe, expect, test } from 'vitest'
import { sharedLab } from '../../../lab/real-lab.ts'

describe('on a healthy cluster', () => {
  const { say } = sharedLab()

  test.each([
    ['healthy'],
    ['not unhealthy'],
    ['not degraded'],
    ['predicted = healthy'],
    ['predicted != degraded'],
    ['failed = 0'],
    ['leader != none'],
    ['leaders = 1'],
    ['term >= 1'],
    ['members = 3'],
    ['role(leader) = leader'],
    ['role(followers) = follower'],
    ['last(leader) >= 2'],
    ['commit(all) >= 2'],
    ['applied(all) >= 2'],
    ['uncommitted(all) = 0'],
    ['local(city, all) = Oslo'],
    ['local(country, all) = none'],
    ['not local(city, n1) = Bergen'],
    ['elections <= 5'],
    ['acked >= 1'],
    ['acked(c0) = 1'],
    ['acked(c7) = 0'],
    ['unknown = 0'],
    ['unknown(c0) = 0'],
    ['failed-ops = 0'],
    ['faults = 0'],
    ['messages > 0'],
    ['metric(datagrams-in) > 0'],
    ['metric(unheard-of) = none'],
    ['latency(mean) > 0'],
    ['latency(mean) < 60000'],
    ['linearizable'],
    ['nothing-lost'],
    ['used put'],
    ['not used kill'],
    ['healthy for 200ms'],
    ['failed = 0 for 100ms'],
    ['failed = 0 within 1s for 200ms'],
    ['healthy within 5s for 200ms'],
  ])('holds: %s', async (text) => {
    expect(await say(`expect ${text}`)).toBe('ok')
  })

  test.each([
    ['not healthy within 50ms', 'it is healthy'],
    ['unhealthy within 50ms', 'it is healthy'],
    ['degraded within 50ms', 'it is healthy'],
    ['predicted = unhealthy within 50ms', 'predicted = healthy'],
    ['failed = 1 within 50ms', 'failed = 0'],
    ['leader = none within 50ms', 'leader = n'],
    ['leaders = 2 within 50ms', 'leaders = 1'],
    ['term > 1000 within 50ms', 'term = '],
    ['members = 5 within 50ms', 'members = 3'],
    ['role(all) = leader within 50ms', 'role(n'],
    ['last(all) > 1000 within 50ms', 'last(n1) = '],
    ['commit(all) > 1000 within 50ms', 'commit(n1) = '],
    ['applied(all) > 1000 within 50ms', 'applied(n1) = '],
    ['uncommitted(all) > 0 within 50ms', 'uncommitted(n1) = 0'],
    ['local(city, all) = Bergen within 50ms', 'local(city, n1) = Oslo'],
    ['not local(city, all) = Oslo within 50ms', 'local(city, n1) = Oslo'],
    ['not role(all) = leader within 50ms', ' = leader'],
    ['not role(all) = leader for 10m', ' = leader; the lab waited '],
    ['elections > 1000 within 50ms', 'elections = '],
    ['acked(c0) > 1000 within 50ms', 'acked(c0) = '],
    ['unknown > 0 within 50ms', 'unknown(all) = 0'],
    ['failed-ops > 0 within 50ms', 'failed-ops = 0'],
    ['faults > 0 within 50ms', 'faults = 0'],
    ['messages = 0 within 50ms', 'messages = '],
    ['metric(datagrams-in) = 0 within 50ms', 'metric(datagrams-in) = '],
    ['ribbon = unhealthy healthy unhealthy within 50ms', 'ribbon = '],
    ['not linearizable', 'linearizable is valid'],
    ['not nothing-lost', 'nothing-lost is valid'],
    ['used kill', 'kill was not used'],
    ['not used put', 'put was used'],
    ['unhealthy for 10m', 'it is healthy'],
    ['unhealthy within 100ms for 1s', 'it is healthy'],
  ])('fails: %s', async (text, actual) => {
    const answer = await say(`expect ${text}`)
    expect(answer).toMatch(/^fail expected: /)
    expect(answer).toContain(actual)
  })

  test('a percentile needs enough samples, and ratio() divides two numeric variables', async () => {
    expect(await say('expect latency(p99.9) > 0 within 50ms')).toMatch(
      /^unknown expected: .*\d+ answers are too few to compute this latency; at least 1000 are needed/,
    )
    expect(await say('let few = latency(p99.9)')).toMatch(/^refused: latency\(p99\.9\) cannot be determined/)
    expect(await say('let many = messages')).toMatch(/^ok \$many is \d+$/)
    expect(await say('let none-yet = unknown')).toBe('ok $none-yet is 0')
    expect(await say('expect ratio($many, $many) = 1')).toBe('ok')
    expect(await say('expect ratio($many, $many) > 1 within 50ms')).toContain('ratio($many, $many) = 1')
    expect(await say('expect ratio($many, $none-yet) > 1 within 50ms')).toContain('$none-yet is 0')
    await say('let who = leader')
    expect(await say('expect ratio($who, $many) > 1')).toMatch(
      /^refused: ratio\(\$who, \$many\) needs two numbers: \$who is n\d, \$many \d+/,
    )
  })

  test('right after a harmless fault health is undetermined: `not healthy` fails and `healthy for` keeps sampling', async () => {
    for (const change of ['clock n1 +1s', 'clock n1 ok']) {
      await say(change)
      expect(await say('expect not healthy within 300ms')).toMatch(/^fail expected/)
      await say(change)
      expect(await say('expect healthy for 300ms')).toBe('ok')
    }
  })

  test('a quoted operand is compared as text, and a variable as the value that it captured', async () => {
    await say('put number 1.0')
    expect(await say('expect local(number, leader) = 1')).toBe('ok')
    expect(await say('expect local(number, leader) = "1" within 50ms')).toMatch(/^fail/)
    expect(await say('let t = term')).toMatch(/^ok \$t is \d+$/)
    expect(await say('expect term = $t')).toBe('ok')
    expect(await say('expect term > $t within 50ms')).toMatch(/^fail/)
  })
})

describe('on a cluster with faults', () => {
  const { lab, say, must } = deferred()

  test('health observed before a fault does not satisfy an expectation after it', async () => {
    await must('let alone = follower', 'isolate $alone')
    expect(await say('expect healthy within 100ms')).toMatch(/^fail expected: .*it is degraded/)
    expect(await say('expect healthy for 100ms')).toMatch(/^fail expected: .*it is degraded/)
    await must('heal', 'expect healthy within 10s')
    // A delay is no known failure, so only later probes can tell the health.
    await must('link n1 | n2 n3 delay=500ms', 'link n2 | n3 delay=500ms')
    expect(await say('expect healthy within 100ms')).toMatch(/^fail expected: .*the health is not known yet/)
    await must('link clear', 'expect healthy within 10s')
  })

  test('a dead node counts as failed and degrades the cluster', async () => {
    await must('mark', 'let lost = follower', 'kill $lost')
    for (const text of ['failed = 1', 'predicted = degraded', 'degraded within 5s', 'faults = 1', 'used kill'])
      expect(await say(`expect ${text}`), text).toBe('ok')
    expect(await say('expect healthy within 50ms')).toContain('it is degraded')
    expect(await say('expect failed = 0 within 50ms')).toContain('failed = 1')
    expect(await say('expect failed = 0 for 1s')).toMatch(/waited 0\.0s$/)
  })

  test("an expectation on a dead node's state is unknown, negated or not", async () => {
    for (const form of ['', 'not ']) {
      for (const fact of ['local(city, $lost)', 'role($lost)', 'commit($lost)'])
        expect(await say(`expect ${form}${fact} = none within 50ms`)).toMatch(/^unknown expected: .* is dead/)
    }
  })

  test('without a quorum: unhealthy, no leader, a write is unknown or fails, and entries stay uncommitted', async () => {
    await must('let old = leader', 'let rest = followers')
    // Give c2 a session first: the write of a client without a session can never have an unknown outcome.
    expect(await say('put city Bergen as=c2 timeout=10s')).toBe('ok')
    await must('mark', 'kill $rest')
    expect(await say('put city Turku as=c2 via=$old timeout=1s')).toMatch(/^unknown /)
    expect(await say('expect uncommitted($old) > 0')).toBe('ok')
    for (const text of ['unhealthy within 8s', 'predicted = unhealthy', 'unknown(c2) = 1', 'leaders = 0', 'leader = none', 'unknown >= 1'])
      expect(await say(`expect ${text}`), text).toBe('ok')
    expect(await say('expect leader != none within 50ms')).toContain('leader = none')
    expect(await say('expect leaders = 1 within 50ms')).toContain('leaders = 0')
    expect(await say('expect degraded within 50ms')).toContain('it is unhealthy')
  })

  test('health recovers after an election, and the health timeline records the whole sequence', async () => {
    await must('restart dead', 'expect healthy within 10s', 'expect elections >= 1')
    expect(await say('cas city none Espoo timeout=10s')).toMatch(/^fail conflict/)
    expect(await say('expect failed-ops = 1')).toBe('ok')
    expect(await say('expect elections = 0 within 50ms')).toContain('elections = ')
    const ribbon = lab().run.health.timeline.since(lab().session.markNs, lab().run.clock.nowNs())
    const states = ribbon.map(({ state }) => state)
    expect(states).toContain('unhealthy')
    expect(await say(`expect ribbon = ${states.join(' ')} for 1ms`)).toBe('ok')
    expect(await say('expect ribbon = degraded degraded degraded within 50ms')).toContain(`ribbon = ${states.join(' ')}`)
  })
})

function deferred() {
  const shared = sharedLab()
  return { lab: () => shared.lab, say: shared.say, must: shared.must }
}

import { join } from 'node:path'
import { expect, test } from 'vitest'
import { describeWith } from '../../../needs.ts'
import { ROOT, runBuilt } from '../../built-cli-runner.ts'

/** Waits until n3 lists this many members with the status. */
function awaitMembers(status, count) {
  const members = `curl -fsS http://\${SPLITBRAIN_ADDRESSES##*,}/v1/agent/members`
  return `exec timeout=3m until [ $(${members} | grep -o Status.:.${status} | wc -l) = ${count} ]; do sleep 1; done`
}

describeWith('nomad', 'Nomad', () => {
  test('marks its peers as failed in a partition, and passes after the heal', { timeout: 900_000 }, async () => {
    const commands = [
      'put city Oslo timeout=30s',
      awaitMembers('alive', 3),
      'partition n3 | rest',
      awaitMembers('failed', 2),
      'expect metric(links-datagrams-dropped) > 0',
      'heal',
      awaitMembers('alive', 3),
      'expect healthy within 60s',
      'get city via=n3 timeout=30s\nOslo',
    ]
    const lab = `---\nmode: ${join(ROOT, 'examples/nomad/nomad.yaml')}\nlimit: 10m\n---\n~~~lab\n> ${commands.join('\n> ')}\n~~~\n`
    const { code, out, err } = await runBuilt(['run', '-', '--json', '-', '--patience', '3'], lab)
    expect(code, err).toBe(0)
    expect(JSON.parse(out).suites[0].checks).toContainEqual(expect.objectContaining({ name: 'linearizable', verdict: 'valid' }))
  })
})
